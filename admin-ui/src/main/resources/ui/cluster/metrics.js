// @ts-check
// The last two hours of the cluster on one time axis. The range stands in the address.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { bytes, clock, count, latency, list } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';
import './chart.js';

/** @typedef {{at: number, words: string}} Mark something that happened, in seconds since 1970 */

const REFRESH_MS = 5_000;
const MAX_TENANTS = 10;
const RANGES = ['15m', '1h', '2h'];

const rate = (/** @type {number} */ value) => (value < 10 ? value.toFixed(1) : count(Math.round(value)));

/** Title, names of the series, and how values are written. @type {[string, string[], (value: number) => string][]} */
const CHARTS = [
  ['Requests a second', ['requests', 'errors'], rate],
  ['Latency at this gateway', ['read_p50_ms', 'read_p99_ms', 'write_p50_ms', 'write_p99_ms'], latency],
  ['Writes a second, by node', ['writes'], rate],
  ['Reads a second, by node', ['reads'], rate],
  ['p99 until a write is applied', ['write_p99_ms'], latency],
  ['p99 until the log is on disk', ['sync_p99_ms'], latency],
  ['Replication lag in entries', ['lag'], rate],
  ['Groups that each node leads', ['leaders'], rate],
  ['CPU', ['cpu'], (value) => `${Math.round(100 * value)} %`],
  ['Heap', ['heap_bytes'], bytes],
  ['Free disk', ['disk_free_bytes'], bytes],
];

/** Series of the gateway alone. */
const OF_GATEWAY = 2;

class MetricsPage extends Page {
  static properties = {
    ...Page.properties,
    query: { attribute: false },
    metrics: { state: true },
    marks: { state: true },
    tenants: { state: true },
  };

  constructor() {
    super();
    this.query = '';
    /** @type {Api['Metrics'] | null} */
    this.metrics = null;
    /** @type {Mark[]} */
    this.marks = [];
    /** The busiest first. @type {Api['TenantActivity'][]} */
    this.tenants = [];
    this.refreshMs = REFRESH_MS;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('query')) this.load();
  }

  range() {
    const given = new URLSearchParams(this.query).get('range') ?? '';
    return RANGES.includes(given) ? given : RANGES[0];
  }

  async load() {
    const metrics = await this.attempt(() => request('GET', `/admin/v1/metrics?range=${this.range()}`));
    if (!metrics) return;
    const jobs = (await this.attempt(() => request('GET', '/admin/v1/jobs')))?.items ?? [];
    const seenAt = Date.parse(this.overview?.checked_at ?? metrics.from);
    this.marks = [
      ...jobs.map((job) => ({ at: Date.parse(job.started_at) / 1000, words: `Job ${job.job_id}: ${job.description}` })),
      ...(this.overview?.nodes ?? [])
        .filter((node) => node.uptime_ms > 0)
        .map((node) => ({ at: (seenAt - node.uptime_ms) / 1000, words: `${node.node_id} was started` })),
    ].filter((mark) => mark.at >= Date.parse(metrics.from) / 1000);
    this.metrics = metrics;
    this.tenants =
      (await this.attempt(() => request('GET', '/admin/v1/tenant-activity')))?.items.slice(0, MAX_TENANTS) ?? [];
  }

  render() {
    const { metrics } = this;
    return html`<div class="section-head">
        <h1>Metrics</h1>
        <div class="maker" role="group" aria-label="Range">
          ${RANGES.map(
            (range) =>
              html`<a
                class="button"
                href="${ROOT}/ui/metrics?range=${range}"
                aria-current=${range === this.range() ? 'true' : nothing}
                >${range}</a
              >`,
          )}
        </div>
      </div>
      ${this.notices()} ${metrics ? this.content(metrics) : this.loading('Loading the metrics')}`;
  }

  /** @param {Api['Metrics']} metrics */
  content(metrics) {
    const hasMarks = this.marks.length > 0;
    return html`${
        metrics.unanswered.length > 0
          ? html`<p class="notice off">
              ${icon('unknown')}<span>${list(metrics.unanswered)} did not respond in time, and is not shown.</span>
            </p>`
          : nothing
      }
      ${
        hasMarks
          ? html`<p class="facts-line">Dashed lines mark <a href="#marks">jobs and node starts</a>.</p>`
          : nothing
      }
      <div class="charts">${this.charts(metrics)}</div>
      ${this.tenants.length > 0 ? this.busiest() : nothing} ${hasMarks ? this.events() : nothing}`;
  }

  /** @param {Api['Metrics']} metrics */
  charts(metrics) {
    return CHARTS.map(([title, names, format], index) => {
      const series = metrics.series.filter(
        (one) => names.includes(one.name) && (one.source === 'gateway') === index < OF_GATEWAY,
      );
      return html`<q-chart
        .heading=${title}
        .from=${Date.parse(metrics.from) / 1000}
        .step=${metrics.step_ms / 1000}
        .format=${format}
        .marks=${this.marks}
        .series=${series.map((one) => ({
          name: index < OF_GATEWAY ? one.name.replace(/_ms$/, '').replace('_', ' ') : one.source,
          values: one.values,
        }))}
      ></q-chart>`;
    });
  }

  busiest() {
    return html`<section>
      <h2 id="by-tenant">Busiest tenants now</h2>
      ${table(
        'by-tenant',
        [
          ['Tenant', ({ name }) => html`<a href="${ROOT}/ui/tenants/${name}">${name}</a>`],
          ['Requests a second', (tenant) => count(tenant.requests_per_second), 'num'],
          ['Data a second', (tenant) => bytes(tenant.bytes_per_second), 'num'],
          ['Size', (tenant) => (tenant.settled ? bytes(tenant.bytes) : '–'), 'num'],
        ],
        this.tenants,
      )}
    </section>`;
  }

  events() {
    return html`<section aria-labelledby="marks">
      <h2 id="marks">Events</h2>
      <ol class="changes">
        ${[...this.marks]
          .sort((a, b) => b.at - a.at)
          .map((mark) => html`<li><time>${clock(new Date(1000 * mark.at))}</time>${mark.words}</li>`)}
      </ol>
    </section>`;
  }
}

customElements.define('q-metrics', MetricsPage);
