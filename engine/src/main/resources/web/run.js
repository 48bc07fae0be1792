// One statement of the editor, from its submission to a page of its rows.

import {announce} from './dom.js';
import {ApiError, get, getWithStatus, post, session} from './api.js';
import {cancel} from './jobs.js';

export const PAGE = 200;
const WAIT_MS = 2000;
const TRIES_MAX = 60;
const UNAVAILABLE = 503;

/**
 * Whether the scheduler's answer did not arrive. Proxies tell that by 502 and 504.
 * @param {ApiError} problem
 */
const isUnanswered = (problem) => [0, 502, 504].includes(problem.status);

/**
 * FNV-1a of 64 bits. Browsers offer no hash without TLS, and the text itself may hold a secret.
 * @param {string} text
 */
const digest = (text) => new TextEncoder().encode(text)
    .reduce((hash, octet) => BigInt.asUintN(64, (hash ^ BigInt(octet)) * 0x100000001b3n), 0xcbf29ce484222325n)
    .toString(36);

export class Run {
  /**
   * @param {string} sql
   * @param {Record<string, string>} settings
   */
  constructor(sql, settings) {
    this.sql = sql;
    this.settings = settings;
    // The same key finds the same job. The tab keeps it until the page knows how the statement ended.
    this.slot = 'mangonel-key-' + digest(JSON.stringify([sql, settings]));
    this.repeats = sessionStorage.getItem(this.slot) !== null;
    this.key = sessionStorage.getItem(this.slot)
        ?? session() + '-' + Date.now().toString(36) + Math.random().toString(36).slice(2, 8);
    this.phase = 'planning';
    this.startedAt = performance.now();
    this.ended = new AbortController();
    this.job = '';
    this.cancelWanted = false;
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
    if (phase === 'done') sessionStorage.removeItem(this.slot);
    if (phase === 'done' || phase === 'failed') this.tookMs ??= performance.now() - this.startedAt;
    this.onChange(this);
  }

  get runs() {
    return this.phase === 'planning' || this.phase === 'running';
  }

  async start() {
    sessionStorage.setItem(this.slot, this.key);
    try {
      const body = {sql: this.sql, session: session(), settings: this.settings, idempotency_key: this.key};
      /** @type {Api['Submitted']} */
      const answer = await this.patiently(() => post('api/statements', body, this.ended.signal), 1);
      if (answer.job === null) {
        const rows = answer.rows ?? [];
        this.change('done', {page: {columns: answer.columns, rows, offset: 0,
            total_rows: rows.length, values_cut: false}});
        return;
      }
      this.change('running', {job: answer.job});
      if (this.cancelWanted) {
        await this.patiently(() => cancel(this.job)).catch((problem) => announce(problem.message));
      }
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
        if (!(problem instanceof ApiError) || !isUnanswered(problem) || tries > TRIES_MAX) throw problem;
        announce('The scheduler does not answer; trying again');
        await new Promise((go) => setTimeout(go, Math.min(3000, 300 * (tries + 1 + least))));
        if (this.cancelWanted && !this.job) throw problem; // Sending it again could start it.
      }
    }
  }

  /** @param {number} offset */
  async read(offset) {
    try {
      for (;;) {
        const {status, body} = await this.patiently(() => this.ask(offset));
        if (status === 200) {
          this.change('done', {page: body, error: ''});
          return;
        }
        this.change('running', {state: body});
      }
    } catch (problem) {
      this.fail(problem);
    }
  }

  /**
   * Asks for a page of rows. A scheduler that stops answers 503 for a job that goes on, and so does
   * one whose job has failed for a passing reason. The job's state tells them apart.
   * @param {number} offset
   */
  async ask(offset) {
    const job = `api/jobs/${encodeURIComponent(this.job)}`;
    try {
      return await getWithStatus(`${job}/result?offset=${offset}&limit=${PAGE}&wait_ms=${WAIT_MS}`,
          this.ended.signal);
    } catch (problem) {
      if (this.page || !(problem instanceof ApiError) || problem.status !== UNAVAILABLE) throw problem;
      /** @type {Api['Job']} */
      const {state} = await get(job, this.ended.signal).catch((unknown) => {
        if (!(unknown instanceof ApiError) || ![404, UNAVAILABLE].includes(unknown.status)) throw unknown;
        throw new ApiError(problem.message, unknown.status === 404 ? 404 : 0);
      });
      if (state === 'FAILED' || state === 'CANCELLED') throw new ApiError(problem.message, 400);
      if (state !== 'COMPLETED') throw new ApiError(problem.message, 0);
      throw new ApiError(`The statement has completed, but its rows cannot be read: ${problem.message}`, 400);
    }
  }

  /** @param {unknown} problem */
  fail(problem) {
    if (!(problem instanceof ApiError)) {
      if (!this.ended.signal.aborted) throw problem;
    } else if (this.page) {
      this.change('done', {error: problem.message});
    } else if (isUnanswered(problem) || problem.status >= 500 || problem.status === 401) {
      this.giveUp(problem.message);
    } else {
      sessionStorage.removeItem(this.slot);
      this.change('failed', {error: problem.message});
    }
  }

  /** @param {string} why */
  giveUp(why) {
    this.change('failed', {error: `${why}\nIf the statement has started, it is under Jobs, and Run finds it again.`
        + (this.repeats ? ' To start it anew, add a comment to its text.' : '')});
  }

  /** The scheduler goes on planning if nobody waits, so the first wish waits for the job's id. */
  async cancel() {
    if (this.job) await cancel(this.job);
    else if (!this.cancelWanted) {
      this.cancelWanted = true;
      this.onChange(this);
    } else {
      this.ended.abort();
      this.giveUp('The page stopped waiting.');
    }
  }
}
