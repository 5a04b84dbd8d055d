// @ts-check
// Shares of a group's work and waiting times, for the pages of a group and of a tenant.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { count, latency } from '../components/format.js';
import { table } from '../components/parts.js';

/** @typedef {Api['WorkShare']} WorkShare */

/** @param {Api['Group']} group */
export function busiestSection({ contents }) {
  if (!contents?.tenants) return nothing;
  return section('Busiest tenants', contents.busiest, [
    'Tenant',
    ({ tenant }) => html`<a href="${ROOT}/ui/tenants/${tenant}">${tenant}</a>`,
  ]);
}

/** @param {WorkShare[]} shares @param {boolean} hasLinks whether the user may open a group's page */
export function workSection(shares, hasLinks) {
  return section('Work and waiting time', shares, [
    'Group',
    ({ group_id: id }) => (hasLinks ? html`<a href="${ROOT}/ui/groups/${id}">${id}</a>` : id),
  ]);
}

/** @param {string} heading @param {WorkShare[] | undefined} shares @param {[string, (share: WorkShare) => unknown]} subject */
function section(heading, shares, subject) {
  return html`<section aria-labelledby="work">
    <h2 id="work">${heading}</h2>
    ${
      shares?.length
        ? html`${table(
              'work',
              [
                subject,
                ['Share of work', (share) => `${share.share_percent.toFixed(1)} %`, 'num'],
                ['Work/s', (share) => count(share.work_per_second), 'num'],
                [
                  'Operations/s',
                  ({ operations_per_second: rate }) => (rate < 10 ? rate.toFixed(1) : count(Math.round(rate))),
                  'num',
                ],
                ['Mean wait', (share) => latency(share.mean_wait_ms), 'num'],
              ],
              shares,
            )}
            <p>
              <small class="sub"
                >Averages over about 30 seconds. Work counts the keys and bytes that requests read and write. The wait
                is an operation's time in queues.</small
              >
            </p>`
        : html`<p class="empty">No recent work has been reported.</p>`
    }
  </section>`;
}
