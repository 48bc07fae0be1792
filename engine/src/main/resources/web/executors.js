// The executors.

import {find, h, keyed, show, text} from './dom.js';
import {get, repeat} from './api.js';
import {ago, bytes} from './format.js';

function row() {
  const cells = ['id', 'state', 'slots', 'memory', 'contact', 'address',
      'version'].map((name) => h('td', {class: 'c-' + name}));
  cells[2].append(h('div', {class: 'progress'},
      h('progress', {max: '1', value: '0', 'aria-label': 'Slots busy'}),
      h('span', {class: 'progress-text'})));
  return h('tr', null, cells);
}

/**
 * @param {HTMLTableRowElement} element
 * @param {Api['Executor']} executor
 */
function update(element, executor) {
  const [id, state, slots, memory, contact, address, version] = element.cells;
  text(id, executor.id);
  id.title = `Id of this run of the executor: ${executor.incarnation}`;
  if (state.firstElementChild?.getAttribute('data-state') !== executor.state) {
    show(state, h('span', {class: `badge ${executor.state === 'alive' ? 'completed' : 'failed'}`,
        'data-state': executor.state}, executor.state === 'alive' ? 'Alive' : 'Not answering'));
  }
  const bar = find('progress', HTMLProgressElement, slots);
  bar.max = executor.slots;
  bar.value = executor.running;
  text(find('span', HTMLElement, slots), `${executor.running}/${executor.slots}`);
  text(memory, executor.memory_bytes === null
      ? '–' : `${bytes(executor.memory_bytes)}, ${executor.threads} ${executor.threads === 1 ? 'thread' : 'threads'}`);
  text(contact, ago(executor.heartbeat_age_ms));
  text(address, executor.address);
  text(version, executor.duckdb_version);
}

/** @param {HTMLElement} main */
export function open(main) {
  const body = h('tbody');
  const table = h('table', {class: 'list'},
    h('thead', null, h('tr', null,
        ['Executor', 'State', 'Slots busy', 'Memory limit', 'Last contact', 'Address',
        'DuckDB'].map((name) => h('th', {scope: 'col'}, name)))), body);
  const empty = h('div', {class: 'empty', hidden: true}, h('strong', null, 'No executor is registered'),
    h('p', null, 'Statements wait until there is one: ',
        h('code', null, './mangonel executor --schedulers HOST:PORT'), '.'));
  const loading = h('div', {class: 'loading', 'aria-label': 'Loading'}, h('i'), h('i'));
  table.hidden = true;
  show(main, h('div', {class: 'page-head'}, h('h1', null, 'Executors')),
      h('div', {class: 'card table-card'}, loading, h('div', {class: 'scroll'}, table), empty),
    h('p', {class: 'note'}, 'A slot runs one task at a time. Only the tasks of this scheduler count as busy.'));
  const poll = repeat(async (signal) => {
    /** @type {{executors: Api['Executor'][]}} */
    const {executors} = await get('api/executors', signal);
    keyed(body, executors, (executor) => executor.id, row, update);
    loading.hidden = true;
    table.hidden = executors.length === 0;
    empty.hidden = executors.length > 0;
  }, () => 2000);
  return () => poll.stop();
}
