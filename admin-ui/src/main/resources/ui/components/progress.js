// @ts-check
// How far a running job is: a bar with its bytes, its rate and the time left.

import { html, nothing } from '../vendor/lit/index.js';
import { bytes, duration } from './format.js';

/** The figures change each second, so screen readers don't announce them. @param {Api['Job']} job */
export function progressBar({ job_id, transfer }) {
  if (!transfer) return nothing;
  const { bytes_done: done, bytes_total: total, bytes_per_second: rate, seconds_left: left } = transfer;
  return html`<span class="transfer" aria-live="off">
    <progress aria-label="Progress of job ${job_id}" max=${total} value=${done}></progress>
    <span
      >${bytes(done)} of ${bytes(total)}, ${bytes(rate)}/s${left == null ? '' : `, ${duration(1000 * left)} left`}</span
    >
  </span>`;
}
