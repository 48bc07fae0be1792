// The tables beside the editor. Columns are read when a table is opened, because that reads its files.

import {find, h, keyed, show, text} from './dom.js';
import {get, messageOf, session} from './api.js';

/** @param {(text: string) => void} insert */
export function tableList(insert) {
  const filter = h('input', {type: 'search', placeholder: 'Filter tables', 'aria-label': 'Filter tables'});
  const list = h('div', {class: 'scroll'});
  const note = h('p', {class: 'note'});
  /** @type {Api['Table'][]} */
  let tables = [];
  /** @type {string[]} */
  let notices = [];

  /**
   * A button that puts a name into the editor.
   * @param {string} sql
   * @param {...Child} label
   */
  function inserting(sql, ...label) {
    const title = `Insert ${sql}`;
    return h('button', {type: 'button', class: 'quiet', title, onclick: () => insert(sql)}, label);
  }

  /**
   * @param {HTMLDetailsElement} element
   * @param {Api['Table']} table
   */
  async function loadColumns(element, table) {
    if (!element.open) return;
    const host = find('.columns', HTMLElement, element);
    const query = new URLSearchParams({schema: table.schema, table: table.name, session: session()});
    try {
      /** @type {{columns: Api['TableColumn'][]}} */
      const {columns} = await get(`api/columns?${query}`);
      show(host, columns.map((one) => inserting(one.sql, h('span', null, one.name), h('small', null, one.type))));
    } catch (problem) {
      show(host, h('p', {class: 'problem'}, messageOf(problem)));
    }
  }

  /** @param {Api['Table']} table */
  function entry(table) {
    const element = h('details', null,
        h('summary', null, h('span', {title: table.sql}, table.sql), table.temporary && h('small', null, 'temporary'),
            inserting(table.sql, 'Insert')),
        h('div', {class: 'columns'}, 'Loading…'));
    element.addEventListener('toggle', () => loadColumns(element, table));
    return element;
  }

  /** @param {boolean} reload */
  function paint(reload) {
    const fitting = tables.filter((table) => table.sql.toLowerCase().includes(filter.value.trim().toLowerCase()));
    keyed(list, fitting, (table) => `${table.temporary} ${table.sql}`, entry,
        (element, table) => reload && loadColumns(element, table));
    filter.hidden = tables.length === 0;
    show(note, tables.length > 0 ? fitting.length === 0 && 'No table has this in its name.'
        : ['There are no tables yet. Make one from files: ', h('code', null, "CREATE VIEW t AS FROM 't/*.parquet'")]);
    if (notices.length > 0) {
      show(note, notices.join('; '));
    }
  }

  async function refresh() {
    try {
      ({tables, notices = []} = await get(`api/tables?session=${session()}`));
      paint(true);
    } catch (problem) {
      text(note, messageOf(problem));
    }
  }

  filter.addEventListener('input', () => paint(false));
  refresh();
  const element = h('aside', {class: 'card tables', 'aria-label': 'Tables and columns'},
      h('div', {class: 'block-head'}, h('h2', null, 'Tables'), h('span', {class: 'grow'}),
          h('button', {type: 'button', class: 'small', onclick: refresh}, 'Refresh')),
      filter, list, note);
  return {element, refresh};
}
