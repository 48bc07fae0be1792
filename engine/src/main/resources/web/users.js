// Who uses what, below the list of jobs.

import {h, keyed, text} from './dom.js';
import {bytes, count, duration} from './format.js';

const FIGURES = ['Running jobs', 'Queued jobs', 'Running tasks', 'CPU time', 'Bytes read'];

const row = () => h('tr', null, h('td'), FIGURES.map(() => h('td', {class: 'num'})));

/**
 * @param {HTMLTableRowElement} element
 * @param {Api['UserTotals']} user
 */
function fill(element, user) {
  const values = [user.principal, count(user.running_jobs), count(user.queued_jobs),
      count(user.running_tasks), user.cpu_micros === null ? '–' : duration(user.cpu_micros / 1000),
      user.read_bytes === null ? '–' : bytes(user.read_bytes)];
  values.forEach((value, i) => text(element.cells[i], value));
}

export function userTotals() {
  const body = h('tbody');
  const head = h('tr', null, h('th', {scope: 'col'}, 'User'),
      FIGURES.map((name) => h('th', {scope: 'col', class: 'num'}, name)));
  const table = h('table', {class: 'list users'}, h('thead', null, head), body);
  const element = h('section', {class: 'by-user', hidden: true}, h('h2', null, 'By user'),
      h('div', {class: 'card table-card'}, h('div', {class: 'scroll', tabindex: '0'}, table)),
      h('p', {class: 'note'},
          'Tasks are those of this scheduler’s recent jobs. CPU time and bytes count when a task ends.'));
  /** @param {Api['UserTotals'][]} users */
  function update(users) {
    element.hidden = users.length === 0;
    keyed(body, users, (user) => user.principal, row, fill);
  }
  return {element, update};
}
