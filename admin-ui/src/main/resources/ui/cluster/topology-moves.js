// @ts-check
// What jobs are moving now: replicas between nodes, and shards between groups.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { progressBar } from '../components/progress.js';

/** @typedef {Api['GroupMove'] & {group: string}} Move */

const MAX_JOBS = 6;

/** @param {Api['Group'][]} groups @returns {Move[]} */
export function movesOf(groups) {
  return groups.flatMap(({ group_id: group, moves = [] }) => moves.map((move) => ({ ...move, group })));
}

/** One card for each job. @param {Move[]} moves @param {Api['Job'][]} jobs */
export function moveCards(moves, jobs) {
  const moving = jobs.filter((job) => moves.some((move) => move.job_id === job.job_id));
  if (moving.length === 0) return nothing;
  return html`<ul class="map-moves" aria-label="Moving now">
    ${moving.slice(0, MAX_JOBS).map((job) => {
      const own = moves.filter((move) => move.job_id === job.job_id);
      return html`<li>
        ${own.map(line)}
        <small
          ><a href="${ROOT}/ui/jobs">Job ${job.job_id}</a>, by
          ${own[0].autopilot ? 'the autopilot' : job.subject}${
            job.state === 'cancelling' ? ', is being cancelled' : ''
          }</small
        >
        ${job.transfer ? progressBar(job) : html`<small>${job.progress}</small>`}
      </li>`;
    })}
    ${
      moving.length > MAX_JOBS
        ? html`<li><a href="${ROOT}/ui/jobs">${plural(moving.length - MAX_JOBS, 'more job')}</a></li>`
        : nothing
    }
  </ul>`;
}

/** @param {Move} move */
function line({ kind, group, from, to, tenant, shards }) {
  const what =
    kind === 'shards' ? `${shards?.includes('-') ? 'Shards' : 'Shard'} ${shards} of ${tenant}` : `Replica of ${group}`;
  return html`<p data-group=${group}>
    <strong>${what}</strong>
    <span class="route"
      ><span class="sr">from</span> ${from ?? 'new'} ${icon('arrow')}<span class="sr">to</span> ${to ?? 'removed'}</span
    >
  </p>`;
}
