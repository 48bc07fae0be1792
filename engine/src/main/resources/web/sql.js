// The SQL editor: one statement at a time, its rows a page at a time.

import {announce, copyButton, h, show} from './dom.js';
import {isConfidential, messageOf} from './api.js';
import {downloads} from './download.js';
import {editor} from './editor.js';
import {badge} from './jobs.js';
import {count, duration, short} from './format.js';
import {oneLine} from './highlight.js';
import {PAGE, Run} from './run.js';
import {tableList} from './tables.js';

const HISTORY_MAX = 50;
const OFFSET_MAX = 100000;

/** @returns {string[]} */
function history() {
  try {
    const list = JSON.parse(localStorage.getItem('mangonel-history') ?? '[]');
    return Array.isArray(list) ? list.filter((one) => typeof one === 'string') : [];
  } catch {
    return [];
  }
}

/** @param {string} sql */
function remember(sql) {
  if (isConfidential(sql)) return;
  const list = [sql, ...history().filter((one) => one !== sql)].slice(0, HISTORY_MAX);
  try {
    localStorage.setItem('mangonel-history', JSON.stringify(list));
  } catch {
    // No room: it is only a convenience.
  }
}

const NUMERIC = /^(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT|UTINYINT|USMALLINT|UINTEGER|UBIGINT|UHUGEINT|FLOAT|DOUBLE|DECIMAL)/;

// What runs goes on while another page is looked at.
/** @type {Run | null} */
let current = null;

/** Comments in front of the statement, then EXPLAIN. */
const EXPLAIN = /^(?:\s|--[^\n]*\n|\/\*(?:(?!\*\/)[\s\S])*\*\/)*explain\b/i;

/** What may stand in front of a statement, and the words that would make EXPLAIN run it. */
const FRONT = /^(?:\s+|--[^\r\n]*|explain\b|analy[sz]e\b|\(\s*analy[sz]e[^)]*\))/i;

/**
 * Returns a statement without those words, and without the comments among them, which may be nested.
 * @param {string} sql
 */
function bare(sql) {
  const front = FRONT.exec(sql);
  if (front) return bare(sql.slice(front[0].length));
  if (!sql.startsWith('/*')) return sql;
  let depth = 0;
  for (const mark of sql.matchAll(/\/\*|\*\//g)) {
    depth += mark[0] === '/*' ? 1 : -1;
    if (depth === 0) return bare(sql.slice(mark.index + 2));
  }
  return sql;
}

/**
 * Whether its rows are the lines of a plan, and all of them are here.
 * @param {Run} run
 */
const isPlan = (run) => EXPLAIN.test(run.sql) && run.page?.rows.length === run.page?.total_rows;

/** @param {Api['Rows']} page */
function grid(page) {
  const numeric = page.columns.map((column) => NUMERIC.test(column.type));
  const head = h('tr', null,
      h('th', {class: 'num rownum', scope: 'col'}, h('span', {class: 'visually-hidden'}, 'Row')),
    page.columns.map((column, i) => h('th', {scope: 'col', class: numeric[i] ? 'num' : ''}, column.name,
        h('small', null, column.type.replaceAll('"', '')))));
  const rows = page.rows.map((row, i) => h('tr', null,
      h('td', {class: 'num rownum'}, count(page.offset + i + 1)),
    row.map((value, j) => value === null
        ? h('td', {class: 'null'}, 'NULL') : h('td', {class: numeric[j] ? 'num' : ''}, String(value)))));
  return h('table', {class: 'grid'}, h('thead', null, head), h('tbody', null, rows));
}

/** @param {Api['Rows']} page */
function csv(page) {
  /** @param {string | boolean | null} value */
  const quote = (value) => value === null ? '' : value === '' || /[",\n\r]/.test(String(value))
      ? '"' + String(value).replaceAll('"', '""') + '"' : String(value);
  return [page.columns.map((column) => quote(column.name)),
      ...page.rows.map((row) => row.map(quote))].map((row) => row.join(',')).join('\n') + '\n';
}

function settingsPanel() {
  /** @type {Record<string, string>} */
  let kept = {};
  try {
    kept = JSON.parse(sessionStorage.getItem('mangonel-settings') ?? '{}');
  } catch {
    // Somebody else's: begin anew.
  }
  const joins = h('select', {id: 'join-mode'},
      ['auto', 'hash', 'broadcast'].map((mode) => h('option', {value: mode}, mode)));
  joins.value = kept.mangonel_join_mode ?? 'auto';
  const limit = h('input', {id: 'timeout', type: 'number', min: '0', step: '1', inputmode: 'numeric',
      placeholder: 'none'});
  limit.value = kept.mangonel_statement_timeout_ms ? String(Number(kept.mangonel_statement_timeout_ms) / 1000) : '';
  const zone = h('input', {id: 'zone', type: 'text', placeholder: 'as the server', autocomplete: 'off',
      spellcheck: 'false'});
  zone.value = kept.TimeZone ?? '';
  const read = () => {
    /** @type {Record<string, string>} */
    const settings = {};
    if (joins.value !== 'auto') settings.mangonel_join_mode = joins.value;
    if (Number(limit.value) > 0) settings.mangonel_statement_timeout_ms = String(Math.round(Number(limit.value) * 1000));
    if (zone.value.trim()) settings.TimeZone = zone.value.trim();
    sessionStorage.setItem('mangonel-settings', JSON.stringify(settings));
    return settings;
  };
  const element = h('details', {class: 'settings'}, h('summary', null, 'Settings'),
    h('div', {class: 'fields'},
      h('label', null, 'Joins', joins), h('label', null, 'Timeout in seconds', limit),
          h('label', null, 'Time zone', zone)),
    h('p', {class: 'note'}, 'They hold for the statements of this tab; so does what SET changes.'));
  return {element, read};
}

/** @param {HTMLElement} main */
export function open(main) {
  const runButton = h('button', {type: 'button', class: 'primary'}, 'Run');
  const explainButton = h('button',
      {type: 'button', id: 'explain', title: 'Show the plan without running the statement'}, 'Explain');
  const cancelButton = h('button', {type: 'button', class: 'danger', disabled: true}, 'Cancel');
  const past = h('select', {'aria-label': 'Earlier statements', class: 'past'});
  const line = h('div', {class: 'run-line', role: 'status'});
  const result = h('div', {class: 'result'});
  const settings = settingsPanel();
  const edit = editor(() => start(false));
  const tables = tableList(edit.insert);
  edit.set(sessionStorage.getItem('mangonel-draft') ?? '');
  let ticking = 0;

  function fillPast() {
    show(past, h('option', {value: ''}, 'Earlier statements'),
        history().map((sql) => h('option', {value: sql}, oneLine(sql).slice(0, 90))));
    past.hidden = history().length === 0;
  }

  /** @param {boolean} explain */
  function start(explain) {
    const sql = edit.area.value.trim().replace(/;\s*$/, '');
    if (!sql || current?.runs) return;
    remember(sql);
    fillPast();
    current?.ended.abort();
    current = new Run(explain ? `EXPLAIN ${bare(sql)}` : sql, settings.read());
    follow(current);
    current.start().then(tables.refresh);
  }

  /** @param {Run} run */
  function follow(run) {
    run.onChange = paint;
    clearInterval(ticking);
    ticking = setInterval(() => run.runs && paintLine(run), 200);
    paint(run);
  }

  /** @param {Run} run */
  function paintLine(run) {
    const took = duration(run.tookMs ?? performance.now() - run.startedAt);
    const link = run.job && h('a', {href: `#/jobs/${encodeURIComponent(run.job)}`}, 'Stages and time line');
    if (run.runs) {
      const tasks = run.state?.tasks ? ` ${run.state.done_tasks} of ${run.state.tasks} tasks` : '';
      const notice = run.cancelWanted && !run.job
          ? 'It is cancelled once it is planned. Cancel again to stop waiting.' : run.state?.notice;
      show(line, badge(run.phase === 'running' ? run.state?.state ?? 'RUNNING' : 'QUEUED'),
          h('span', null, took + tasks), notice && h('span', null, notice), link);
    } else if (run.phase === 'failed') {
      show(line, badge('FAILED'), h('span', null, took), link);
    } else if (run.page) {
      const rows = run.page.total_rows;
      show(line, badge('COMPLETED'),
          h('span', null, run.page.columns.length === 0 || isPlan(run)
          ? took : `${count(rows)} ${rows === 1 ? 'row' : 'rows'} in ${took}`), link);
    }
  }

  /** @param {Run} run */
  function paint(run) {
    if (run !== current) return;
    runButton.disabled = run.runs;
    explainButton.disabled = run.runs;
    cancelButton.disabled = !run.runs;
    paintLine(run);
    if (run.runs) {
      if (!run.page) show(result,
          h('div', {class: 'loading', 'aria-label': 'Running'}, h('i'), h('i'), h('i')));
      return;
    }
    if (run.phase === 'failed') {
      show(result, h('div', {class: 'error', role: 'alert'}, run.error));
      return;
    }
    paintResult(run);
    const earlier = run.repeats ? ['If the earlier run had started, this is its answer. Run starts it anew.'] : [];
    result.prepend(...[...earlier, ...run.page?.notices ?? []].map((text) => h('p', {class: 'hint', role: 'note'}, text)));
  }

  /** @param {Run} run */
  function paintResult(run) {
    const page = run.page;
    if (!page) return;
    if (isPlan(run)) {
      const plan = page.rows.map((row) => row.at(-1)).join('\n');
      show(result, h('div', {class: 'card'},
        h('div', {class: 'block-head'}, h('h2', null, 'Plan'), h('span', {class: 'grow'}),
            copyButton('Copy', () => plan)),
        h('pre', {class: 'sql plan', tabindex: '0', 'aria-label': 'Plan'}, plan)));
      return;
    }
    if (page.columns.length === 0) {
      show(result, h('div', {class: 'empty'}, h('strong', null, 'Done'),
          h('p', null, 'The statement has no rows.')));
      return;
    }
    const last = page.offset + page.rows.length;
    /**
     * @param {string} label
     * @param {number} offset
     * @param {boolean} possible
     */
    const move = (label, offset, possible) => {
      const button = h('button', {type: 'button', class: 'small'}, label);
      button.disabled = !possible;
      button.addEventListener('click', () => {
        button.disabled = true;
        run.read(offset);
      });
      return button;
    };
    show(result,
      h('div', {class: 'card table-card'},
          h('div', {class: 'scroll grid-scroll', tabindex: '0', role: 'region', 'aria-label': 'Result'},
          grid(page))),
      h('div', {class: 'pager'},
        h('span', {class: 'range'},
            page.rows.length === 0 ? 'No rows' : `Rows ${count(page.offset + 1)} to ${count(last)} of ${count(page.total_rows)}`,
          page.values_cut && ' · long values are cut',
              page.total_rows > OFFSET_MAX
              && ` · the page shows the first ${short(OFFSET_MAX)}; a download has all`),
        h('span', {class: 'problem', role: 'alert'}, run.error),
        h('span', {class: 'grow'}), copyButton('Copy these rows', () => csv(page)),
        run.job && downloads(run.job),
        run.job && move('Previous', Math.max(0, page.offset - PAGE), page.offset > 0),
        run.job && move('Next', last, last < page.total_rows && last < OFFSET_MAX)));
  }

  runButton.addEventListener('click', () => start(false));
  explainButton.addEventListener('click', () => start(true));
  cancelButton.addEventListener('click', async (event) => {
    if (event.detail > 1) return; // A double click is one wish.
    cancelButton.disabled = true;
    try {
      await current?.cancel();
    } catch (problem) {
      announce(messageOf(problem));
    }
  });
  past.addEventListener('change', () => {
    if (past.value) edit.set(past.value);
    past.value = '';
    edit.area.focus();
  });
  fillPast();
  show(main,
    h('div', {class: 'page-head'}, h('h1', null, 'SQL'), h('span', {class: 'grow'}), past),
    h('div', {class: 'workspace'},
      h('div', null,
        h('div', {class: 'card editor-card'}, edit.elements,
          h('div', {class: 'editor-bar'}, runButton, explainButton, cancelButton,
            h('span', {class: 'note'}, h('kbd', null, 'Ctrl'), ' ', h('kbd', null, 'Enter'), ' runs, ',
                h('kbd', null, 'Tab'), ' completes'),
            h('span', {class: 'grow'}), settings.element)),
        line, result),
      tables.element));
  if (current) follow(current);
  else {
    show(result, h('div', {class: 'empty'}, h('strong', null, 'Run a statement to see its rows here'),
        h('p', null, 'DuckDB’s SQL over Parquet, CSV and JSON files; views are in the catalogue: ',
        h('code', null, 'SHOW TABLES'), '.')));
  }
  edit.area.focus();
  return () => {
    clearInterval(ticking);
    if (current) current.onChange = () => {};
  };
}
