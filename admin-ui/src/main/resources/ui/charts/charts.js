// @ts-check
// A section of charts, which reads its time series from one route and keeps them current.

import { html, nothing } from '../vendor/lit/index.js';
import { request } from '../api/api.js';
import { list } from '../components/format.js';
import { Page } from '../components/page.js';
import { DEFAULT_RANGE, currentRange, rangeSeconds, rangeSwitch } from './range.js';
import './chart.js';

/** @typedef {import('./kinds.js').ChartKind} ChartKind */

const REFRESH_MS = 5_000;
const SHORTEST_SECONDS = 120;

/** The default range begins at the first value, so that the charts of a new cluster or tenant are not mostly empty. @param {Api['Metrics']} metrics */
function firstKnown({ from, step_ms, series }) {
  const firsts = series.map(({ values }) => values.findIndex((value) => value !== null)).filter((index) => index >= 0);
  return (Date.parse(from) + step_ms * Math.min(...firsts)) / 1000;
}

/**
 * Draws charts from one response.
 * @param {ChartKind[]} kinds
 * @param {Api['Metrics']} metrics
 * @param {string} range
 * @param {import('./chart.js').Mark[]} [marks]
 */
export function chartGrid(kinds, metrics, range, marks = []) {
  const from = Date.parse(metrics.from) / 1000;
  const to = from + rangeSeconds(range);
  const start = range === DEFAULT_RANGE ? Math.min(firstKnown(metrics), to - SHORTEST_SECONDS) : from;
  return html`<div class="charts ${kinds.length % 3 === 0 ? 'by-three' : ''}">
    ${kinds.map(
      (kind) =>
        html`<q-chart
          .heading=${kind.heading}
          .from=${from}
          .axis=${[start, to]}
          .step=${metrics.step_ms / 1000}
          .scale=${kind.scale}
          .marks=${marks}
          .series=${linesOf(kind, metrics)}
        ></q-chart>`,
    )}
  </div>`;
}

/** @param {ChartKind} kind @param {Api['Metrics']} metrics @returns {import('./chart.js').Line[]} */
function linesOf({ lines, limit }, { series }) {
  const measured = Object.entries(lines).flatMap(([name, label]) =>
    series.filter((one) => one.name === name).map(({ source, values }) => ({ name: label || source, values })),
  );
  const limits = series.find(({ name }) => name === limit?.[1])?.values ?? [];
  return limit && limits.some((value) => value !== null)
    ? [...measured, { name: limit[0], values: limits, isLimit: true }]
    : measured;
}

class Charts extends Page {
  static properties = {
    ...Page.properties,
    heading: { attribute: false },
    path: { attribute: false },
    kinds: { attribute: false },
    isPaused: { attribute: false },
    shown: { state: true },
  };

  constructor() {
    super();
    this.heading = '';
    /** A route that responds with time series. */
    this.path = '';
    /** @type {ChartKind[]} */
    this.kinds = [];
    this.isPaused = false;
    /** @type {{path: string, range: string, metrics: Api['Metrics']} | null} */
    this.shown = null;
    this.refreshMs = REFRESH_MS;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('path')) this.load();
  }

  async refresh() {
    if (!this.isPaused) await super.refresh();
  }

  async load() {
    const { path } = this;
    const range = currentRange();
    const metrics = /** @type {Api['Metrics'] | undefined} */ (
      await this.attempt(() => request('GET', `${path}?range=${range}`))
    );
    if (path !== this.path || range !== currentRange()) return;
    this.shown = metrics ? { path, range, metrics } : null;
  }

  render() {
    const shown = this.shown?.path === this.path ? this.shown : null;
    const choose = () => {
      this.requestUpdate();
      this.load();
    };
    return html`<section aria-labelledby="charts">
      <div class="section-head">
        <h2 id="charts">${this.heading}</h2>
        ${rangeSwitch(choose)}
      </div>
      ${this.problem ? html`<p class="empty">The charts can't be loaded: ${this.problem.message}</p>` : nothing}
      ${shown && shown.metrics.series.length === 0 && shown.metrics.unanswered.length > 0 ? html`<p class="empty">The charts are empty, because ${list(shown.metrics.unanswered)} did not respond.</p>` : nothing}
      ${shown ? chartGrid(this.kinds, shown.metrics, shown.range) : this.loading('Loading the charts')}
    </section>`;
  }
}

customElements.define('q-charts', Charts);
