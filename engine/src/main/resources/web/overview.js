// The state of the cluster at a glance, above the list of jobs.

import {h, text} from './dom.js';
import {count, counted} from './format.js';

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
  const tiles = ['Running', 'Queued', 'Failed', 'Slots busy'].map(tile);
  const [running, queued, failed, slots] = tiles;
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
  return {element: h('dl', {class: 'tiles', 'aria-label': 'Overview'}, tiles.map((one) => one.element)), update};
}
