// What a job has used, as DuckDB's profiler measured it on the executors.

import {h, text} from './dom.js';
import {bytes, counted, duration, running} from './format.js';
import {tile} from './overview.js';

/**
 * Says what the figures leave out.
 * @param {Api['JobDetail']} job
 */
function gaps({usage, state, history_complete: complete}) {
  if (!usage) {
    return running(state) ? 'Usage is known once a task has finished.'
        : 'Usage is known only for tasks that succeeded, and only to the scheduler that ran them until it stops.';
  }
  return usage.unmeasured_attempts === 0 && complete ? ''
      : `These figures cover only ${counted(usage.measured_attempts, 'task')} that succeeded under this scheduler.`;
}

export function usagePanel() {
  const tiles = ['CPU time', 'Peak memory', 'Bytes read'].map(tile);
  const [cpu, memory, read] = tiles;
  const note = h('p', {class: 'note'});
  /** @param {Api['JobDetail']} job */
  function update(job) {
    const {usage} = job;
    cpu.set(usage ? duration(usage.cpu_micros / 1000) : 'unknown',
        'of all threads in DuckDB’s operators, waits included');
    memory.set(usage ? bytes(usage.peak_memory_bytes) : 'unknown',
        'of DuckDB on the fullest executor, other jobs included');
    read.set(usage ? bytes(usage.read_bytes) : 'unknown', 'from input files and from earlier stages');
    text(note, gaps(job));
  }
  return {element: h('div', {class: 'usage'}, h('dl', {class: 'tiles'}, tiles.map((one) => one.element)), note), update};
}
