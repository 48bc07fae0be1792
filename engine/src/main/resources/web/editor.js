// The text area for SQL. Its text is transparent, above a coloured copy.

import {h, show} from './dom.js';
import {isConfidential} from './api.js';
import {Completer} from './completer.js';
import {highlighted} from './highlight.js';

/** @param {() => void} run */
export function editor(run) {
  const area = h('textarea', {
    id: 'sql', class: 'code', spellcheck: 'false', autocomplete: 'off', autocapitalize: 'off', wrap: 'off',
    rows: '9', placeholder: "SELECT * FROM 'file.parquet'",
    'aria-label': 'SQL statement; Control Enter runs it, Tab completes a word, Escape leaves the editor',
  });
  const back = h('pre', {class: 'code', 'aria-hidden': 'true'});
  const completer = new Completer(area, insert);

  function paint() {
    show(back, highlighted(area.value), '\n');
    back.scrollTop = area.scrollTop;
    back.scrollLeft = area.scrollLeft;
  }

  /**
   * Replaces the selection. Only execCommand does that in a way that the user can undo.
   * @param {string} value
   */
  function insert(value) {
    area.focus();
    if (document.execCommand('insertText', false, value)) return;
    area.setRangeText(value, area.selectionStart, area.selectionEnd, 'end');
    area.dispatchEvent(new Event('input'));
  }

  /** @param {string} value */
  function set(value) {
    area.value = value;
    area.dispatchEvent(new Event('input'));
  }

  /**
   * Acts on a key, and tells whether it was one of the editor's.
   * @param {KeyboardEvent} event
   */
  function press(event) {
    const tab = event.key === 'Tab' && !event.shiftKey;
    const line = area.value.slice(0, area.selectionStart).split('\n').at(-1);
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      completer.close();
      if (!event.repeat) run();
    } else if (completer.press(event)) {
      return true;
    } else if (event.key === 'Escape') {
      area.blur(); // Tab goes on from here: nobody is caught in the editor.
    } else if ((event.key === ' ' && event.ctrlKey) || (tab && line?.trim())) {
      completer.ask(tab);
    } else if (tab && area.value) {
      insert('  ');
    } else {
      return false;
    }
    return true;
  }

  area.addEventListener('input', () => {
    sessionStorage.setItem('mangonel-draft', isConfidential(area.value) ? '' : area.value);
    paint();
  });
  area.addEventListener('scroll', paint);
  area.addEventListener('keydown', (event) => {
    if (!event.isComposing && press(event)) event.preventDefault();
  });
  return {elements: [h('div', {class: 'editor'}, back, area), completer.list], area, set, insert};
}
