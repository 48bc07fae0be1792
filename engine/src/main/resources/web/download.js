// Buttons that save the whole result of a job. The browser streams the file to its disk.

import {h, text} from './dom.js';
import {messageOf, probe} from './api.js';

/** @param {string} job */
export function downloads(job) {
  const problem = h('span', {class: 'problem', role: 'alert'});
  const buttons = Object.entries({csv: 'CSV', parquet: 'Parquet'}).map(([format, name]) => {
    const path = `api/jobs/${encodeURIComponent(job)}/download?format=${format}`;
    const button = h('button', {type: 'button', 'data-format': format}, `Download ${name}`);
    button.addEventListener('click', async () => {
      button.disabled = true;
      text(problem, '');
      try {
        // A browser does not show why the server refused a download, so the page asks first.
        await probe(path);
        h('a', {href: path, download: ''}).click();
      } catch (refusal) {
        text(problem, `Cannot download: ${messageOf(refusal)}`);
      }
      button.disabled = false;
    });
    return button;
  });
  return h('span', {class: 'downloads'}, problem, buttons);
}
