// The state of the cluster at a glance, above the list of jobs.

import {h, text} from './dom.js';
import {get, repeat} from './api.js';
import {bytes, count, counted, shortId} from './format.js';

/** A disk with a smaller share free is shown in red. */
const FREE_SHARE_MIN = 0.1;

/**
 * A figure with its name above it and what it means below it.
 * @param {string} name
 */
export function tile(name) {
  const value = h('strong', null, '–');
  const note = h('small');
  const element = h('div', {class: 'card', 'data-tile': name}, h('dt', null, name), h('dd', null, value, note));
  /**
   * @param {string} figure
   * @param {string} meaning
   * @param {boolean} alarming
   */
  function set(figure, meaning, alarming = false) {
    text(value, figure);
    text(note, meaning);
    element.classList.toggle('bad', alarming);
  }
  return {element, set};
}

export function overview() {
  const tiles = ['Running', 'Queued', 'Failed', 'Slots busy', 'Disk free'].map(tile);
  const [running, queued, failed, slots, disk] = tiles;
  // Disks have a request of their own, so that a slow executor does not hold up the list of jobs.
  const poll = repeat(async (signal) => {
    /** @type {{disks: Api['Disk'][]}} */
    const {disks} = await get('api/disks', signal);
    const [least] = disks.sort((a, b) => a.free_bytes - b.free_bytes);
    if (!least) return disk.set('unknown', 'no executor has reported its disk');
    const which = disks.length > 1 ? `, the least of ${disks.length} executors` : '';
    disk.set(bytes(least.free_bytes), `of ${bytes(least.total_bytes)} on ${shortId(least.executor)}${which}`,
        least.free_bytes < least.total_bytes * FREE_SHARE_MIN);
  }, () => 10000);
  /** @param {Api['Cluster']} cluster */
  function update(cluster) {
    const {jobs} = cluster;
    const all = Object.values(jobs).reduce((a, b) => a + b, 0);
    running.set(count(jobs.RUNNING + jobs.PUBLISHING), 'jobs in progress');
    queued.set(count(jobs.QUEUED), 'jobs waiting to start');
    failed.set(count(jobs.FAILED), `of ${counted(all, 'listed job')}`, jobs.FAILED > 0);
    slots.set(`${count(cluster.running_tasks)} of ${count(cluster.slots)}`,
        `with this scheduler’s tasks, on ${counted(cluster.executors, 'executor')}`, cluster.executors === 0);
  }
  const element = h('dl', {class: 'tiles', 'aria-label': 'Overview'}, tiles.map((one) => one.element));
  return {element, update, stop: poll.stop};
}
