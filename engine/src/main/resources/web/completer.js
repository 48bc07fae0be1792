// The list of completions under the editor's cursor. The scheduler finds them with the code of the shell.

import {h, show} from './dom.js';
import {messageOf, post, session} from './api.js';

export class Completer {
  list = h('ul', {id: 'completions', role: 'listbox', 'aria-label': 'Completions', hidden: true});
  /** @type {Api['Completions']} */
  found = {start: 0, completions: []};
  chosen = 0;
  asking = new AbortController();

  /**
   * @param {HTMLTextAreaElement} area
   * @param {(text: string) => void} insert
   */
  constructor(area, insert) {
    this.area = area;
    this.insert = insert;
    area.setAttribute('aria-autocomplete', 'list');
    area.setAttribute('aria-controls', this.list.id);
    area.addEventListener('blur', () => this.close());
    area.addEventListener('mousedown', () => this.close());
    area.addEventListener('input', () => {
      const inWord = /[^\s,;()']/.test(area.value.charAt(area.selectionStart - 1));
      if (this.found.completions.length > 0 && inWord) this.narrow();
      else this.close();
    });
    this.list.addEventListener('mousedown', (event) => event.preventDefault()); // The editor keeps the focus.
  }

  /** Drops at once what no longer fits the word, so that a quick Enter cannot take it. */
  narrow() {
    const word = this.area.value.slice(this.found.start, this.area.selectionStart).toLowerCase();
    this.found.completions = this.found.completions.filter((one) => word && one.text.toLowerCase().startsWith(word));
    this.paint('…');
    this.ask(false);
  }

  /**
   * Lists what fits at the cursor. With `takeSingle`, a single completion is inserted instead.
   * @param {boolean} takeSingle
   */
  async ask(takeSingle) {
    this.asking.abort();
    this.asking = new AbortController();
    const {signal} = this.asking;
    const question = {sql: this.area.value, cursor: this.area.selectionStart, session: session()};
    let found = {start: 0, completions: []};
    let otherwise = 'Nothing fits here.';
    try {
      found = await post('api/completions', question, signal);
    } catch (problem) {
      otherwise = messageOf(problem);
    }
    if (signal.aborted || question.cursor !== this.area.selectionStart) return;
    this.found = found;
    if (takeSingle && found.completions.length === 1) this.take(0);
    else this.paint(otherwise);
  }

  /**
   * Shows the completions, or `otherwise` when there are none.
   * @param {string} otherwise
   */
  paint(otherwise) {
    const options = this.found.completions.map((one, i) =>
      h('li', {id: `completion-${i}`, role: 'option', onclick: () => this.take(i)},
          h('span', null, one.label), h('small', null, one.group.replace(/s$/, ''))));
    show(this.list, options.length > 0 ? options : h('li', {role: 'alert'}, otherwise));
    const lines = this.area.value.slice(0, this.found.start).split('\n');
    this.list.style.setProperty('--x', `calc(${lines.at(-1)?.length}ch - ${this.area.scrollLeft}px)`);
    this.list.style.setProperty('--y', `calc(${lines.length}lh - ${this.area.scrollTop}px)`);
    this.list.hidden = false;
    if (options.length > 0) this.choose(0);
  }

  /** @param {number} index */
  choose(index) {
    const options = [...this.list.children];
    this.chosen = (index + options.length) % options.length;
    options.forEach((option, i) => option.setAttribute('aria-selected', String(i === this.chosen)));
    options[this.chosen].scrollIntoView({block: 'nearest'});
    this.area.setAttribute('aria-activedescendant', options[this.chosen].id);
  }

  /** @param {number} index */
  take(index) {
    const {text} = this.found.completions[index];
    const end = this.area.selectionEnd;
    const closed = /['"]$/.test(text) && this.area.value[end] === text.at(-1);
    this.area.setSelectionRange(this.found.start, closed ? end + 1 : end);
    this.close();
    this.insert(text);
  }

  /**
   * Acts on a key, and tells whether the open list has used it up.
   * @param {KeyboardEvent} event
   */
  press(event) {
    if (this.list.hidden) return false;
    const {key} = event;
    if (this.found.completions.length === 0 || /^(Escape|ArrowLeft|ArrowRight|Home|End|Page.+)$/.test(key)) {
      this.close();
      return key === 'Escape';
    }
    if (key === 'ArrowDown') this.choose(this.chosen + 1);
    else if (key === 'ArrowUp') this.choose(this.chosen - 1);
    else if (key === 'Enter' || (key === 'Tab' && !event.shiftKey)) this.take(this.chosen);
    else return false;
    return true;
  }

  close() {
    this.asking.abort();
    this.found.completions = [];
    this.list.hidden = true;
    this.area.removeAttribute('aria-activedescendant');
  }
}
