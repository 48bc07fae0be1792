// Elements made from text: nothing here ever parses HTML, so nothing has to be escaped.

const SVG = 'http://www.w3.org/2000/svg';

/** @typedef {Record<string, any> | null} Properties attributes, properties and `on…` listeners */

/**
 * @template {HTMLElement | SVGElement} E
 * @param {E} element
 * @param {Properties | undefined} properties
 * @param {Child[]} children
 */
function fill(element, properties, children) {
  for (const [name, value] of Object.entries(properties ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else if (name === 'style') for (const [key, one] of Object.entries(value)) element.style.setProperty(key,
        one);
    else if (name in element && !(element instanceof SVGElement)
        && typeof value !== 'string') Reflect.set(element, name, value);
    else element.setAttribute(name, value === true ? '' : String(value));
  }
  append(element, children);
  return element;
}

/**
 * @param {Element} element
 * @param {Child[]} children
 */
function append(element, children) {
  for (const child of children) {
    if (child === undefined || child === null || child === false) continue;
    if (Array.isArray(child)) append(element, child);
    else element.append(child instanceof Node ? child : String(child));
  }
}

/**
 * An HTML element: h('a', {href: '#/jobs', class: 'x'}, 'text', child, ...).
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Properties} [properties]
 * @param {...Child} children
 */
export const h = (tag, properties, ...children) => fill(document.createElement(tag), properties, children);

/**
 * The same for SVG.
 * @template {keyof SVGElementTagNameMap} T
 * @param {T} tag
 * @param {Properties} [properties]
 * @param {...Child} children
 */
export const s = (tag, properties, ...children) => fill(document.createElementNS(SVG, tag), properties,
    children);

/**
 * The element that the selector names, which must be there.
 * @template {Element} E
 * @param {string} selector
 * @param {new () => E} type
 * @param {ParentNode} parent
 * @returns {E}
 */
export function find(selector, type, parent = document) {
  const element = parent.querySelector(selector);
  if (!(element instanceof type)) throw new Error(`The page has no ${selector}.`);
  return element;
}

/**
 * Whether the event happened inside an element that the selector names.
 * @param {Event} event
 * @param {string} selector
 */
export const within = (event, selector) => event.target instanceof Element && !!event.target.closest(selector);

/**
 * Replaces what is in an element.
 * @param {Element} element
 * @param {...Child} children
 */
export function show(element, ...children) {
  element.replaceChildren();
  append(element, children);
  return element;
}

/**
 * Sets a text only when it differs: a selection or a reading position in it stays.
 * @param {Node} element
 * @param {string | number | null} value
 */
export function text(element, value) {
  const wanted = String(value ?? '');
  if (element.textContent !== wanted) element.textContent = wanted;
  return element;
}

/**
 * Tells those who listen to the page instead of looking at it.
 * @param {string} message
 */
export function announce(message) {
  find('#announce', HTMLElement).textContent = message;
}

/**
 * Keeps the children of a parent in step with items: elements are kept by key, so that focus and
 * scroll stay where they are.
 * @template T
 * @template {HTMLElement} E
 * @param {Element} parent
 * @param {T[]} items
 * @param {(item: T) => string | number} key
 * @param {(item: T) => E} make
 * @param {(element: E, item: T) => void} update
 */
export function keyed(parent, items, key, make, update) {
  const known = new Map(/** @type {E[]} */ ([...parent.children])
      .map((child) => [child.dataset.key, child]));
  let place = parent.firstElementChild;
  for (const item of items) {
    const id = String(key(item));
    let element = known.get(id);
    known.delete(id);
    if (!element) {
      element = make(item);
      element.dataset.key = id;
    }
    update(element, item);
    if (element === place) place = element.nextElementSibling;
    else parent.insertBefore(element, place);
  }
  for (const gone of known.values()) gone.remove();
}

/**
 * A button that copies a text and says so.
 * @param {string} label
 * @param {() => string} read
 */
export function copyButton(label, read) {
  const button = h('button', {type: 'button', class: 'small'}, label);
  button.addEventListener('click', async () => {
    const copied = await copy(read());
    button.textContent = copied ? 'Copied' : 'Select and copy by hand';
    announce(button.textContent);
    setTimeout(() => (button.textContent = label), 1500);
  });
  return button;
}

/** @param {string} value */
async function copy(value) {
  try {
    await navigator.clipboard.writeText(value);
    return true;
  } catch {
    // Without https only the old way is allowed.
    const area = h('textarea', {class: 'visually-hidden'});
    area.value = value;
    document.body.append(area);
    area.select();
    const done = document.execCommand('copy');
    area.remove();
    return done;
  }
}
