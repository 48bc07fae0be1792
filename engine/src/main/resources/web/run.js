// One statement of the editor, from its submission to a page of its rows.

import {announce} from './dom.js';
import {ApiError, getWithStatus, post, session} from './api.js';
import {cancel} from './jobs.js';

export const PAGE = 200;
const WAIT_MS = 2000;

export class Run {
  /**
   * @param {string} sql
   * @param {Record<string, string>} settings
   */
  constructor(sql, settings) {
    this.sql = sql;
    this.settings = settings;
    this.phase = 'planning';
    this.startedAt = performance.now();
    this.ended = new AbortController();
    this.job = '';
    this.error = '';
    /** @type {Api['Job'] | undefined} */
    this.state = undefined;
    /** @type {Api['Rows'] | undefined} */
    this.page = undefined;
    /** @type {number | undefined} */
    this.tookMs = undefined;
    /** @type {(run: Run) => void} */
    this.onChange = () => {};
  }

  /**
   * @param {'running' | 'done' | 'failed'} phase
   * @param {Partial<Run>} more
   */
  change(phase, more = {}) {
    Object.assign(this, more, {phase});
    if (phase === 'done' || phase === 'failed') this.tookMs ??= performance.now() - this.startedAt;
    this.onChange(this);
  }

  get runs() {
    return this.phase === 'planning' || this.phase === 'running';
  }

  async start() {
    // Should the answer get lost, the same key finds the same job.
    const key = session() + '-' + Date.now().toString(36) + Math.random().toString(36).slice(2, 8);
    try {
      const body = {sql: this.sql, session: session(), settings: this.settings, idempotency_key: key};
      /** @type {Api['Submitted']} */
      const answer = await this.patiently(() => post('api/statements', body, this.ended.signal), 1);
      if (answer.job === null) {
        const rows = answer.rows ?? [];
        this.change('done', {page: {columns: answer.columns, rows, offset: 0,
            total_rows: rows.length, values_cut: false}});
        return;
      }
      this.change('running', {job: answer.job});
      await this.read(0);
    } catch (problem) {
      this.fail(problem);
    }
  }

  /**
   * Tries again while the scheduler is away.
   * @template T
   * @param {() => Promise<T>} ask
   * @param {number} least
   */
  async patiently(ask, least = 0) {
    for (let tries = 0; ; tries++) {
      try {
        return await ask();
      } catch (problem) {
        if (!(problem instanceof ApiError) || problem.status !== 0 || tries > 60) throw problem;
        announce('The scheduler does not answer; trying again');
        await new Promise((go) => setTimeout(go, Math.min(3000, 300 * (tries + 1 + least))));
      }
    }
  }

  /** @param {number} offset */
  async read(offset) {
    try {
      for (;;) {
        const path = `api/jobs/${encodeURIComponent(this.job)}/result?offset=${offset}&limit=${PAGE}&wait_ms=${WAIT_MS}`;
        const {status, body} = await this.patiently(() => getWithStatus(path, this.ended.signal));
        if (status === 200) {
          this.change('done', {page: body});
          return;
        }
        this.change('running', {state: body});
      }
    } catch (problem) {
      this.fail(problem);
    }
  }

  /** @param {unknown} problem */
  fail(problem) {
    if (problem instanceof ApiError) this.change('failed', {error: problem.message});
    else if (!this.ended.signal.aborted) throw problem;
  }

  async cancel() {
    if (this.job) await cancel(this.job);
    else {
      this.ended.abort();
      this.change('failed', {error: 'The page stopped waiting. If the statement has started, it is under Jobs.'});
    }
  }
}
