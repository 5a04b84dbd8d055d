// @ts-check
// One chart on the common time axis. Its legend is a table with the current values, or those under the pointer.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import uPlot from '../vendor/uplot/uplot.js';
import { clock, count, zone } from '../components/format.js';
import { plotOptions } from './plot.js';

/**
 * @typedef {{name: string, values: (number | null)[], isLimit?: boolean}} Line
 * @typedef {Line & {colour: string}} DrawnLine the colour is the name of a CSS variable and of a swatch
 * @typedef {{at: number, words: string}} Mark something that happened, in seconds since 1970
 * @typedef {object} Scale how a chart's values are shown
 * @property {(value: number) => string} format
 * @property {number[]} ticks the distances that the lines of its grid may have, none finer than the format
 * @property {boolean} [isLevel] a value holds until the next one, so a line bridges the gaps
 * @property {boolean} [isFilled] the first line is the main one, and the area below it is filled
 * @property {boolean} [isLowBad] the lowest value matters, not the highest
 */

const HEIGHT = 200;
const COLOURS = 6;

const sheet = document.createElement('link');
sheet.rel = 'stylesheet';
sheet.href = new URL('../vendor/uplot/uplot.css', import.meta.url).href;
document.head.append(sheet);

class Chart extends LitElement {
  static properties = {
    heading: { attribute: false },
    from: { attribute: false },
    axis: { attribute: false },
    step: { attribute: false },
    series: { attribute: false },
    scale: { attribute: false },
    marks: { attribute: false },
    pointed: { state: true },
  };

  constructor() {
    super();
    this.heading = '';
    /** The start of the first interval, in seconds since 1970. */
    this.from = 0;
    /** The first and the last time that are shown. @type {[number, number]} */
    this.axis = [0, 1];
    this.step = 5;
    /** @type {Line[]} */
    this.series = [];
    /** @type {Scale} */
    this.scale = { format: String, ticks: [1, 10, 100, 1000] };
    /** @type {Mark[]} */
    this.marks = [];
    /** The index of the interval under the pointer. @type {number | null} */
    this.pointed = null;
    /** @type {import('uplot') | null} */
    this.plot = null;
    this.drawn = '';
    this.scheme = matchMedia('(prefers-color-scheme: dark)');
    this.resizing = new ResizeObserver(() => this.plot?.setSize({ width: this.area().clientWidth, height: HEIGHT }));
  }

  createRenderRoot() {
    return this;
  }

  area() {
    return /** @type {HTMLElement} */ (this.querySelector('.plot'));
  }

  firstUpdated() {
    this.resizing.observe(this.area());
    this.scheme.onchange = () => this.requestUpdate();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.resizing.disconnect();
    this.scheme.onchange = null;
    this.plot?.destroy();
    this.plot = null;
  }

  /** The highest value, or the lowest if that matters. @param {(number | null)[]} values */
  extreme(values) {
    const known = values.filter((value) => value !== null);
    return known.length > 0 ? (this.scale.isLowBad ? Math.min : Math.max)(...known) : null;
  }

  /** Of more lines than colours, the most extreme ones get a colour, and the others are grey. @returns {DrawnLine[]} */
  lines() {
    const sign = this.scale.isLowBad ? 1 : -1;
    const rank = (/** @type {Line} */ line) => sign * (this.extreme(line.values) ?? sign * Number.MAX_SAFE_INTEGER);
    const chosen = this.series.toSorted((a, b) => rank(a) - rank(b)).slice(0, COLOURS);
    const coloured = this.series.filter((line) => chosen.includes(line));
    return this.series.map((line) => ({
      ...line,
      colour: line.isLimit
        ? 'chart-limit'
        : coloured.includes(line)
          ? `chart-${coloured.indexOf(line) + 1}`
          : 'chart-other',
    }));
  }

  /** @param {Map<string, unknown>} changed */
  updated(changed) {
    if (changed.size === 1 && changed.has('pointed')) return;
    const lines = this.lines();
    const length = Math.max(0, ...lines.map((line) => line.values.length));
    const data = /** @type {import('uplot').AlignedData} */ ([
      Array.from({ length }, (_, index) => this.from + index * this.step),
      ...lines.map((line) => Array.from({ length }, (_, index) => line.values[index] ?? null)),
    ]);
    const look = [zone(), this.scheme.matches, ...lines.map((line) => line.name + line.colour)].join('\n');
    if (this.plot && look === this.drawn) {
      this.plot.setData(data);
      return;
    }
    this.plot?.destroy();
    this.drawn = look;
    const options = plotOptions(this, lines, (index) => (this.pointed = index));
    this.plot = new uPlot({ ...options, width: this.area().clientWidth, height: HEIGHT }, data, this.area());
  }

  /** @param {string} colour @param {string} name @param {Line[]} lines */
  row(colour, name, lines) {
    const text = (/** @type {number | null} */ value) => (value === null ? '–' : this.scale.format(value));
    const shown = lines.map(({ values }) => values[this.pointed ?? values.length - 1] ?? null);
    return html`<tr>
      <th scope="row"><span class="swatch ${colour}"></span>${name}</th>
      <td class="num">${text(this.extreme(shown))}</td>
      <td class="num">${lines[0].isLimit ? nothing : text(this.extreme(lines.flatMap(({ values }) => values)))}</td>
    </tr>`;
  }

  render() {
    const id = `chart-${this.heading.toLowerCase().replace(/[^a-z0-9]+/g, '-')}`;
    const lines = this.lines();
    const others = lines.filter(({ colour }) => colour === 'chart-other');
    const isEmpty = lines.every((line) => line.isLimit || this.extreme(line.values) === null);
    return html`<h3 id=${id}>${this.heading}</h3>
      <div class="plot-frame">
        <div class="plot" aria-hidden="true"></div>
        ${isEmpty ? html`<p>No data in this time range</p>` : nothing}
      </div>
      ${
        lines.length > 0
          ? html`<table aria-labelledby=${id}>
              <thead>
                <tr>
                  <th scope="col">Series</th>
                  <th scope="col" class="num">
                    ${this.pointed === null ? 'Now' : clock(new Date(1000 * (this.from + this.pointed * this.step)))}
                  </th>
                  <th scope="col" class="num">${this.scale.isLowBad ? 'Lowest' : 'Highest'}</th>
                </tr>
              </thead>
              <tbody>
                ${lines.filter((line) => !others.includes(line)).map((line) => this.row(line.colour, line.name, [line]))}
                ${others.length > 0 ? this.row('chart-other', `${count(others.length)} more`, others) : nothing}
              </tbody>
            </table>`
          : nothing
      }`;
  }
}

customElements.define('q-chart', Chart);
