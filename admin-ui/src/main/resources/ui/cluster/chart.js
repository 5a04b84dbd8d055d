// @ts-check
// One chart on the common time axis, with what it shows as a table.

import { LitElement, html } from '../vendor/lit/index.js';
import uPlot from '../vendor/uplot/uplot.js';
import { clock, zone } from '../components/format.js';

/** @typedef {{name: string, values: (number | null)[]}} Line */

const HEIGHT = 150;
const COLOURS = 6;

const sheet = document.createElement('link');
sheet.rel = 'stylesheet';
sheet.href = new URL('../vendor/uplot/uplot.css', import.meta.url).href;
document.head.append(sheet);

/** The samples without a neighbour, which no line reaches. @param {any} plot @param {number} series */
function isolated(plot, series) {
  /** @type {(number | null)[]} */
  const values = plot.data[series];
  return values.flatMap((value, index) =>
    value !== null && (values[index - 1] ?? values[index + 1] ?? null) === null ? index : [],
  );
}

class Chart extends LitElement {
  static properties = {
    heading: { attribute: false },
    from: { attribute: false },
    step: { attribute: false },
    series: { attribute: false },
    format: { attribute: false },
    marks: { attribute: false },
  };

  constructor() {
    super();
    this.heading = '';
    /** Seconds since 1970. */
    this.from = 0;
    this.step = 5;
    /** @type {Line[]} */
    this.series = [];
    /** @type {(value: number) => string} */
    this.format = String;
    /** @type {import('./metrics.js').Mark[]} */
    this.marks = [];
    /** @type {any} */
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
    this.scheme.onchange = () => {
      this.drawn = '';
      this.requestUpdate();
    };
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.resizing.disconnect();
    this.scheme.onchange = null;
    this.plot?.destroy();
    this.plot = null;
    this.drawn = '';
  }

  updated() {
    const length = Math.max(0, ...this.series.map((line) => line.values.length));
    const data = /** @type {import('uplot').AlignedData} */ ([
      Array.from({ length }, (_, index) => this.from + index * this.step),
      ...this.series.map((line) => Array.from({ length }, (_, index) => line.values[index] ?? null)),
    ]);
    const names = this.series.map((line) => line.name).join('\n') + zone();
    if (this.plot && names === this.drawn) {
      this.plot.setData(data);
      return;
    }
    this.plot?.destroy();
    this.drawn = names;
    this.plot = new uPlot(this.options(), data, this.area());
  }

  options() {
    const style = getComputedStyle(this);
    const colour = (/** @type {string} */ name) => style.getPropertyValue(`--${name}`).trim();
    const axis = {
      stroke: colour('ink-soft'),
      grid: { stroke: colour('line'), width: 1 },
      ticks: { stroke: colour('line'), width: 1 },
      font: `12px ${colour('sans')}`,
    };
    return {
      width: this.area().clientWidth,
      height: HEIGHT,
      legend: { show: false },
      cursor: { sync: { key: 'metrics' }, drag: { x: false, y: false } },
      tzDate: (/** @type {number} */ seconds) =>
        zone() === 'UTC' ? uPlot.tzDate(new Date(1000 * seconds), 'Etc/UTC') : new Date(1000 * seconds),
      scales: {
        y: {
          range: (/** @type {any} */ _, /** @type {number} */ __, /** @type {number} */ most) =>
            /** @type {[number, number]} */ ([0, most > 0 ? 1.1 * most : 1]),
        },
      },
      series: [
        {},
        ...this.series.map((line, index) => ({
          label: line.name,
          stroke: colour(`chart-${(index % COLOURS) + 1}`),
          width: 1.5,
          points: { show: true, size: 5, fill: colour(`chart-${(index % COLOURS) + 1}`), filter: isolated },
        })),
      ],
      axes: [
        {
          ...axis,
          values: (/** @type {any} */ _, /** @type {number[]} */ ticks) =>
            ticks.map((tick) => clock(new Date(1000 * tick)).slice(0, 5)),
        },
        {
          ...axis,
          size: 70,
          values: (/** @type {any} */ _, /** @type {number[]} */ ticks) => ticks.map((tick) => this.format(tick)),
        },
      ],
      hooks: { draw: [(/** @type {any} */ plot) => this.drawMarks(plot, colour('line-strong'))] },
    };
  }

  /** @param {any} plot @param {string} colour */
  drawMarks(plot, colour) {
    const { ctx, bbox } = plot;
    ctx.save();
    ctx.strokeStyle = colour;
    ctx.setLineDash([3, 3]);
    for (const mark of this.marks) {
      const x = Math.round(plot.valToPos(mark.at, 'x', true));
      if (x < bbox.left || x > bbox.left + bbox.width) continue;
      ctx.beginPath();
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
      ctx.stroke();
    }
    ctx.restore();
  }

  render() {
    const text = (/** @type {number | null | undefined} */ value) =>
      value === null || value === undefined ? '–' : this.format(value);
    const id = `chart-${this.heading.toLowerCase().replace(/[^a-z0-9]+/g, '-')}`;
    return html`<section aria-labelledby=${id}>
      <h2 id=${id}>${this.heading}</h2>
      <div class="plot" aria-hidden="true"></div>
      <table aria-labelledby=${id}>
        <thead>
          <tr>
            <th scope="col">Series</th>
            <th scope="col" class="num">Now</th>
            <th scope="col" class="num">Highest</th>
          </tr>
        </thead>
        <tbody>
          ${this.series.map((line, index) => {
            const known = line.values.filter((value) => value !== null);
            return html`<tr>
              <th scope="row"><span class="swatch chart-${(index % COLOURS) + 1}"></span>${line.name}</th>
              <td class="num">${text(line.values[line.values.length - 1])}</td>
              <td class="num">${text(known.length > 0 ? Math.max(...known) : null)}</td>
            </tr>`;
          })}
        </tbody>
      </table>
    </section>`;
  }
}

customElements.define('q-chart', Chart);
