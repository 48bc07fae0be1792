// Numbers, sizes, times and states as people read them.

const WHOLE = new Intl.NumberFormat('en-US');

/** @param {number} n */
export const count = (n) => WHOLE.format(n);

/**
 * 1 row, 2 rows.
 * @param {number} n
 * @param {string} noun
 */
export const counted = (n, noun) => `${count(n)} ${noun}${n === 1 ? '' : 's'}`;

/**
 * 12,345 -> 12.3k: where there is little room.
 * @param {number} n
 */
export function short(n) {
  for (const [unit, size] of Object.entries({T: 1e12, G: 1e9, M: 1e6, k: 1e4})) {
    if (n >= size) return (n / (unit === 'k' ? 1e3 : size)).toFixed(1) + unit;
  }
  return count(n);
}

/** @param {number} n */
export function bytes(n) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const power = Math.max(0, units.findLastIndex((_, i) => n >= 1000 ** i));
  const value = n / 1000 ** power;
  return `${power === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[power]}`;
}

/** @param {number} ms */
export function duration(ms) {
  if (ms < 0) return '0 ms';
  if (ms < 1000) return Math.round(ms) + ' ms';
  if (ms < 60000) return (ms / 1000).toFixed(ms < 10000 ? 2 : 1) + ' s';
  const minutes = Math.floor(ms / 60000);
  if (minutes < 60) return `${minutes} min ${Math.floor((ms % 60000) / 1000)} s`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

const TIME = new Intl.DateTimeFormat('en-GB', {dateStyle: 'medium', timeStyle: 'medium'});
const CLOCK = new Intl.DateTimeFormat('en-GB', {timeStyle: 'medium'});

/** @param {number} ms */
export const time = (ms) => TIME.format(ms);

/**
 * The time of today; before that with the date.
 * @param {number} ms
 */
export function when(ms) {
  return new Date(ms).toDateString() === new Date().toDateString() ? CLOCK.format(ms) : TIME.format(ms);
}

/** @param {number} ms */
export function ago(ms) {
  return ms < 1500 ? 'just now' : duration(ms) + ' ago';
}

/**
 * s-01234567-89ab... -> s-01234567
 * @param {string} id
 */
export const shortId = (id) => id.replace(/^([a-z]+-[0-9a-f]{8})[-0-9a-f]*$/, '$1');

export const STATES = {
  QUEUED: 'Queued',
  RUNNING: 'Running',
  PUBLISHING: 'Publishing',
  COMPLETED: 'Completed',
  FAILED: 'Failed',
  CANCELLED: 'Cancelled',
};

/**
 * Cancelled or failed, but for the tasks that executors still run.
 * @param {Api['Job']} job
 */
export const shownState = (job) => job.stopping_tasks > 0 ? 'STOPPING' : job.state;

/**
 * Publishing has no way back.
 * @param {string} state
 */
export const cancellable = (state) => state === 'QUEUED' || state === 'RUNNING';

/** @param {string} state */
export const running = (state) => ['QUEUED', 'RUNNING', 'PUBLISHING'].includes(state);

/**
 * How long a job took or has been at it; the clock of the browser may be another than the scheduler's.
 * @param {Api['Job']} job
 * @param {number} now
 */
export function jobDuration(job, now) {
  const end = job.ended_ms ?? Math.max(now, job.submitted_ms);
  return duration(end - job.submitted_ms);
}
