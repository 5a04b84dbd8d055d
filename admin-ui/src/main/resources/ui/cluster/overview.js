// @ts-check
// The overview: can the cluster do its work, what is wrong, and who is where.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { clock, count, latency, list } from '../components/format.js';
import { icon } from '../components/icons.js';
import { findingList, stateOf } from '../components/parts.js';
import { backupTile } from './backup-tile.js';
import { storeTotals } from './groups.js';
import { jobTable } from './jobs.js';
import { OutagePage, lostDirectories } from './nodes.js';
import { TENANT } from '../charts/kinds.js';
import '../charts/charts.js';
import './first-steps.js';
import './topology.js';

/** @typedef {import('../api/live.js').Overview} OverviewData */
/** @typedef {Api['Group']} Group */

const NAMED = 6;

const CHARTS = [TENANT.requests, TENANT.latency, TENANT.size];

const REFRESH_MS = 5_000;
/** The lists of all tenants and of all backups are long, so they are read less often. */
const QUOTAS_MS = 60_000;

class Overview extends OutagePage {
  static properties = {
    ...OutagePage.properties,
    status: { attribute: false },
    series: { state: true },
    full: { state: true },
    backup: { state: true },
  };

  constructor() {
    super();
    /** @type {import('../api/live.js').Live['status']} */
    this.status = 'live';
    /** The last minute of the cluster's traffic. @type {Api['MetricsSeries'][]} */
    this.series = [];
    /** The tenants whose quota is full. @type {string[]} */
    this.full = [];
    /** The value of the tile of the last backup. @type {unknown} */
    this.backup = '–';
    this.quotasReadAt = -Infinity;
    this.refreshMs = REFRESH_MS;
  }

  firstUpdated() {
    this.load();
  }

  async load() {
    if (this.status !== 'live') return;
    const metrics = await this.attempt(() => request('GET', '/admin/v1/cluster/metrics?range=1m'));
    if (this.status === 'live') this.series = metrics?.series ?? [];
    const hasCatalog = this.overview?.groups.some((group) => group.group_id === 'meta' && group.leader);
    const isDue = hasCatalog && performance.now() - this.quotasReadAt >= QUOTAS_MS;
    if (!metrics || !isDue) return;
    this.quotasReadAt = performance.now();
    // A slow backup store must not delay the other figures.
    backupTile(this.overview?.cluster.cluster_id ?? '').then((tile) => (this.backup = tile));
    const tenants = (await this.attempt(() => request('GET', '/admin/v1/tenant-activity')))?.items ?? [];
    this.full = tenants.filter((tenant) => tenant.quota_state === 'exceeded').map(({ name }) => name);
  }

  render() {
    const overview = /** @type {OverviewData} */ (this.overview);
    const { health, jobs } = overview;
    const findings = this.status === 'stale' ? health.findings : this.otherFindings(overview);
    return html` ${
        this.status === 'stale' ? past(overview) : html`${banner(overview)}${this.outages(overview)}${this.notices()}`
      }
      ${figures(overview, this.series, this.backup)}
      ${
        this.full.length > 0
          ? html`<section>
              <p class="notice warn">
                ${icon('warn')}<span
                  >Tenants with a full quota (${count(this.full.length)}):
                  ${this.full
                    .slice(0, NAMED)
                    .map(
                      (name, index) => html`${index > 0 ? ', ' : ''}<a href="${ROOT}/ui/tenants/${name}">${name}</a>`,
                    )}</span
                >
              </p>
            </section>`
          : nothing
      }
      ${
        findings.length > 0
          ? html`<section aria-labelledby="findings">
              <h2 id="findings">Needs attention <span class="number">${findings.length}</span></h2>
              ${findingList(findings)}
            </section>`
          : nothing
      }
      ${
        health.notices?.length
          ? html`<section aria-labelledby="notices">
              <h2 id="notices">Notices</h2>
              ${findingList(health.notices)}
            </section>`
          : nothing
      }
      ${
        jobs.length > 0
          ? html`<section aria-labelledby="jobs">
              <h2 id="jobs">Running jobs <span class="number">${jobs.length}</span></h2>
              ${jobTable(jobs, null)}
            </section>`
          : nothing
      }
      <q-charts
        .session=${this.session}
        .heading=${'Traffic and usage'}
        .path=${'/admin/v1/cluster/metrics'}
        .kinds=${CHARTS}
        .isPaused=${this.status !== 'live'}
      ></q-charts>
      <q-topology .overview=${overview}></q-topology>
      ${this.session.mayAdminister() ? html`<q-first-steps .session=${this.session}></q-first-steps>` : nothing}
      ${this.dialog()}`;
  }
}

/** The answer to the only question at 3 a.m. @param {OverviewData} overview */
function banner(overview) {
  const { tone, icon: name, words } = stateOf(overview.health.state);
  return html`<section class="banner ${tone}" aria-label="State of the cluster">
    ${icon(name)}
    <div>
      <h1>${words}</h1>
      <p>${verdict(overview)}</p>
    </div>
  </section>`;
}

/** Without colour: nobody shall take an old green for a present one. @param {OverviewData} overview */
function past(overview) {
  const words = stateOf(overview.health.state).words.toLowerCase();
  return html`<section class="banner off" aria-label="State of the cluster">
    ${icon('clock')}
    <div>
      <h1>Was ${words} at ${clock(new Date(overview.checked_at))}</h1>
      <p>The current state is unknown.</p>
    </div>
  </section>`;
}

/** @param {OverviewData} overview */
function verdict({ cluster, health, groups, nodes }) {
  const tolerated = cluster.failures_tolerated;
  if (health.state === 'unreachable') return 'No node answers this gateway. The fault may be the network between them.';
  if (health.state === 'no_quorum') {
    const lost = groups.filter((group) => group.state === 'no_quorum' || group.state === 'unreachable');
    return `${names(lost)} can neither read nor write: too few voters are up.`;
  }
  const leaderless = groups.filter((group) => !group.leader);
  const serving = leaderless.length > 0 ? `There is no leader in ${names(leaderless)}` : 'Every group serves';
  if (tolerated === 0) {
    const weakest = groups.filter((group) => group.failures_tolerated === 0);
    return `${serving}. Losing one more voter stops ${names(weakest)}.`;
  }
  const down = nodes.filter(({ state }) => state === 'unreachable');
  if (
    down.length > 0 &&
    down.every(({ replicas }) => replicas === 0) &&
    groups.every(({ state }) => state === 'healthy')
  ) {
    const ids = down.map((node) => node.node_id);
    const which = ids.length <= NAMED ? list(ids) : `${ids.length} unreachable nodes`;
    const isAll = health.findings.every(({ code }) => code === 'node_unreachable');
    return `The data is safe: every group has all its replicas. ${isAll ? `Only the removal of ${which} remains` : `No group depends on ${which}`}.`;
  }
  return `${serving}, and any ${tolerated === 1 ? 'one node' : `${tolerated} nodes`} may fail.`;
}

/** @param {Group[]} groups */
function names(groups) {
  const ids = groups.map((group) => group.group_id);
  return ids.length <= NAMED ? list(ids) : `${ids.slice(0, NAMED).join(', ')} and ${ids.length - NAMED} more`;
}

/** @param {OverviewData} overview @param {Api['MetricsSeries'][]} series @param {unknown} backup */
function figures(overview, series, backup) {
  const { cluster, groups } = overview;
  const lost = lostDirectories(overview).length;
  /** @type {(name: string, format: (value: number) => string) => unknown} */
  const latest = (name, format) => {
    const value = series.find((one) => one.name === name)?.values.findLast((sample) => sample !== null);
    return value === undefined ? '–' : format(value);
  };
  return html`<dl class="figures">
    ${figure('Nodes up', html`${cluster.nodes_up}<small> of ${cluster.nodes}</small>${lost > 0 ? html`<small class="sub">${lost} without data</small>` : nothing}`)}
    ${figure(
      'Groups serving',
      html`${cluster.groups_serving}<small> of ${cluster.groups}</small
        ><small class="sub">${cluster.groups_healthy} healthy</small>`,
    )}
    ${figure('Failures tolerated', cluster.failures_tolerated)}
    ${figure(
      'Requests a second',
      latest('requests', (rate) => count(Math.round(rate))),
    )}
    ${figure(
      'Read latency, p99',
      latest('read_p99_ms', (ms) => latency(ms)),
    )}
    ${figure(
      'Write latency, p99',
      latest('write_p99_ms', (ms) => latency(ms)),
    )}
    ${figure('Size on disk', storeTotals(groups))} ${figure('Last cluster backup', backup)}
  </dl>`;
}

/** @param {string} term @param {unknown} value */
function figure(term, value) {
  return html`<div>
    <dt>${term}</dt>
    <dd>${value}</dd>
  </div>`;
}

customElements.define('q-overview', Overview);
