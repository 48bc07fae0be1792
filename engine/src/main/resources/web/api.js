// Requests to this scheduler, and how often they are repeated.

/** An answer that is an error; `status` is 0 when the scheduler could not be reached. */
export class ApiError extends Error {
  /**
   * @param {string} message
   * @param {number} status
   */
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/** @param {unknown} problem */
export const messageOf = (problem) => problem instanceof Error ? problem.message : String(problem);

/** What SET changes belongs to this tab. */
export function session() {
  let id = sessionStorage.getItem('mangonel-session');
  if (!id) {
    const random = crypto.getRandomValues(new Uint8Array(16));
    id = 'page-' + [...random].map((octet) => octet.toString(16).padStart(2, '0')).join('');
    sessionStorage.setItem('mangonel-session', id);
  }
  return id;
}

const SKEW_MIN_MS = 2000;
let skewMs = 0;

/** What time it is for the scheduler, whose clock may be another than this browser's. */
export const serverNow = () => Date.now() + skewMs;

/** @param {Response} response */
function watchClock(response) {
  const date = Date.parse(response.headers.get('date') ?? '');
  const apart = date - Date.now();
  // The header has whole seconds: small differences say nothing.
  if (Number.isFinite(apart)) skewMs = Math.abs(apart) > SKEW_MIN_MS ? apart : 0;
}

let loginNeeded = () => {};

/** @param {() => void} listener is called when the scheduler refuses a request for want of a login */
export function onLoginNeeded(listener) {
  loginNeeded = listener;
}

const URL_WITH_PASSWORD = /:\/\/[^/@:]*:[^/@]*@/;
const SECRET_WORD = /passw(or)?d|identified|secret|token|key_id|access_key|sig=|signature|credential/i;

/**
 * Whether a statement may hold a password or a secret. The browser stores no such statement.
 * @param {string} sql
 */
export const isConfidential = (sql) => URL_WITH_PASSWORD.test(sql)
  || (SECRET_WORD.test(sql) && /\b(create|alter|attach|grant|set|pragma|user|role)\b|:\/\//i.test(sql));

const REQUEST_MAX_MS = 45000;

/** The scheduler plans for up to 90 s. A statement that was sent again would start from the beginning. */
const STATEMENT_MAX_MS = 100000;

/**
 * @param {string} path
 * @param {RequestInit} options
 * @param {AbortSignal} [signal]
 */
async function send(path, options, signal) {
  const limit = AbortSignal.timeout(path === 'api/statements' ? STATEMENT_MAX_MS : REQUEST_MAX_MS);
  let response;
  try {
    response = await fetch(path, {...options, signal: signal ? AbortSignal.any([signal, limit]) : limit});
  } catch (problem) {
    if (signal?.aborted) throw problem;
    throw new ApiError('The scheduler does not answer.', 0);
  }
  watchClock(response);
  if (response.status === 401) loginNeeded();
  return response;
}

/** @param {Response} response */
async function read(response) {
  let body;
  try {
    body = await response.json();
  } catch {
    if (response.ok) throw new ApiError('The scheduler’s answer broke off.', 0);
    throw new ApiError(`The scheduler answered ${response.status} without JSON.`, response.status);
  }
  if (!response.ok) throw new ApiError(body.error ?? `The scheduler answered ${response.status}.`,
      response.status);
  return {body, status: response.status};
}

/**
 * @param {string} path
 * @param {RequestInit} options
 * @param {AbortSignal} [signal]
 */
const request = async (path, options, signal) => read(await send(path, options, signal));

/**
 * Throws the error that a download would begin with. It reads no more than the start of the file.
 * @param {string} path
 */
export async function probe(path) {
  const response = await send(path, {});
  if (response.ok) await response.body?.cancel();
  else await read(response);
}

/**
 * @param {string} path
 * @param {AbortSignal} [signal]
 */
export const get = async (path, signal) => (await request(path, {}, signal)).body;

/**
 * With the status: a result that is not there yet is 202.
 * @param {string} path
 * @param {AbortSignal} [signal]
 */
export const getWithStatus = (path, signal) => request(path, {}, signal);

/**
 * @param {string} path
 * @param {object} body
 * @param {AbortSignal} [signal]
 */
export async function post(path, body, signal) {
  const options = {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)};
  return (await request(path, options, signal)).body;
}

/** @type {Set<(reachable: boolean) => void>} */
const listeners = new Set();
let reachable = true;

/**
 * Calls `listener(true | false)` when the scheduler comes and goes.
 * @param {(reachable: boolean) => void} listener
 */
export const onReachable = (listener) => listeners.add(listener);

/** @param {boolean} now */
function tell(now) {
  if (now !== reachable) {
    reachable = now;
    listeners.forEach((listener) => listener(now));
  }
}

const RETRY_MAX_MS = 5000;

/**
 * Repeats `work(signal)` every `pauseMs()` milliseconds until stopped. A hidden page does not ask. When
 * the scheduler is away it asks less and less often, and goes on by itself when it is back.
 * @param {(signal: AbortSignal) => Promise<void>} work
 * @param {() => number} pauseMs
 * @param {(problem: ApiError) => void} [onError]
 * @returns {{stop: () => void, now: () => void}}
 */
export function repeat(work, pauseMs, onError) {
  const ended = new AbortController();
  let timer = 0;
  let failures = 0;
  let running = false;
  async function round() {
    clearTimeout(timer);
    if (running || ended.signal.aborted) return;
    if (document.hidden) return; // The visibilitychange below goes on.
    running = true;
    let pause;
    try {
      await work(ended.signal);
      failures = 0;
      tell(true);
      pause = pauseMs();
    } catch (problem) {
      if (ended.signal.aborted) return;
      if (problem instanceof ApiError) {
        failures++;
        tell(problem.status !== 0);
        onError?.(problem);
        pause = Math.min(RETRY_MAX_MS, 300 * 2 ** Math.min(failures, 5));
      } else {
        throw problem;
      }
    } finally {
      running = false;
    }
    if (pause > 0 && !ended.signal.aborted) timer = setTimeout(round, pause);
  }
  const seen = () => document.hidden || round();
  document.addEventListener('visibilitychange', seen);
  round();
  return {
    stop() {
      ended.abort();
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', seen);
    },
    now: round,
  };
}
