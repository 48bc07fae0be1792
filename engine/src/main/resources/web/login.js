// The login form, and the user's name in the header.

import {find, text} from './dom.js';
import {ApiError, get, messageOf, onLoginNeeded, post} from './api.js';

const dialog = find('#login', HTMLDialogElement);
const user = find('#login-user', HTMLInputElement);
const password = find('#login-password', HTMLInputElement);
const submit = find('#login button', HTMLButtonElement);
const problem = find('#login-problem', HTMLElement);
const logout = find('#logout', HTMLElement);

onLoginNeeded(() => {
  if (!dialog.open) dialog.showModal();
});
dialog.addEventListener('cancel', (event) => event.preventDefault());

dialog.addEventListener('submit', async (event) => {
  event.preventDefault();
  submit.disabled = true;
  text(problem, '');
  try {
    await post('api/login', {user: user.value.trim(), password: password.value});
    location.reload();
  } catch (refusal) {
    text(problem, messageOf(refusal));
    password.select();
    submit.disabled = false;
  }
});

logout.addEventListener('click', async () => {
  try {
    await post('api/logout', {});
    keepFor('');
    location.reload();
  } catch {
    text(logout, 'Still logged in: try again');
  }
});

// All tabs share the login, so none may go on showing the rows of a user who has left in another.
addEventListener('storage', (event) => {
  if (event.key === 'mangonel-user' && event.newValue !== sessionStorage.getItem('mangonel-user')) {
    sessionStorage.clear();
    location.reload();
  }
});

/**
 * Drops the session, draft and history that another user has left in this browser.
 * @param {string} name
 */
function keepFor(name) {
  if ((sessionStorage.getItem('mangonel-user') ?? name) !== name) sessionStorage.clear();
  if ((localStorage.getItem('mangonel-user') ?? name) !== name) localStorage.removeItem('mangonel-history');
  sessionStorage.setItem('mangonel-user', name);
  localStorage.setItem('mangonel-user', name);
}

/** Finds out who is logged in. Returns false if the form has to be filled in first. */
export async function identify() {
  if (location.protocol !== 'https:') return true;
  try {
    /** @type {Api['User']} */
    const me = await get('api/user');
    keepFor(me.name);
    logout.hidden = me.name === 'anonymous';
    text(logout, `Log out ${me.name}`);
    return true;
  } catch (refusal) {
    return !(refusal instanceof ApiError && refusal.status === 401);
  }
}
