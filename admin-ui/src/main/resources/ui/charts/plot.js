// @ts-check
// How uPlot draws a chart: its scales, lines, axes and marks, in the colours of the current scheme.

import uPlot from '../vendor/uplot/uplot.js';
import { clock, zone } from '../components/format.js';

/** @typedef {import('uplot')} Plot */
/** @typedef {import('uplot').Options} Options */
/** @typedef {HTMLElement & {axis: [number, number], scale: import('./chart.js').Scale, marks: import('./chart.js').Mark[]}} Host */

const MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 180, 240, 360, 720];

/** The samples without a neighbour, which no line reaches. @param {Plot} plot @param {number} series */
function isolated(plot, series) {
  const values = /** @type {(number | null)[]} */ (plot.data[series]);
  return values.flatMap((value, index) =>
    value !== null && (values[index - 1] ?? values[index + 1] ?? null) === null ? index : [],
  );
}

/** A limit this many times above all values stays off the chart, where it would flatten them. */
const DISTANT = 10;

/** The highest value that the chart must show. @param {Plot} plot @param {import('./chart.js').DrawnLine[]} lines */
function ceiling(plot, lines) {
  const highest = (/** @type {boolean} */ ofLimits) =>
    Math.max(
      0,
      ...lines.flatMap((line, index) =>
        Boolean(line.isLimit) === ofLimits ? Array.from(plot.data[index + 1], (value) => value ?? 0) : [],
      ),
    );
  const [value, limit] = [highest(false), highest(true)];
  return limit <= DISTANT * value ? Math.max(value, limit) : value;
}

/**
 * Returns all options but the size. The host's time range and marks are read at each redraw.
 * @param {Host} host
 * @param {import('./chart.js').DrawnLine[]} lines
 * @param {(index: number | null) => void} pointed gets the interval under the pointer
 * @returns {Omit<Options, 'width' | 'height'>}
 */
export function plotOptions(host, lines, pointed) {
  const style = getComputedStyle(host);
  const colour = (/** @type {string} */ name) => style.getPropertyValue(`--${name}`).trim();
  const axis = {
    stroke: colour('ink-soft'),
    grid: { stroke: colour('line'), width: 1 },
    ticks: { show: false },
    font: `12px ${colour('sans')}`,
  };
  const { format, ticks, isLevel } = host.scale;
  const isFilled = host.scale.isFilled || lines.length === 1;

  return {
    legend: { show: false },
    padding: [10, 20, 0, 0],
    cursor: { sync: { key: 'metrics' }, y: false, drag: { x: false, y: false } },
    tzDate: (seconds) =>
      zone() === 'UTC' ? uPlot.tzDate(new Date(1000 * seconds), 'Etc/UTC') : new Date(1000 * seconds),
    scales: {
      x: { range: () => host.axis },
      y: { range: (plot) => [0, 1.1 * ceiling(plot, lines) || 1] },
    },
    series: [
      {},
      ...lines.map((line, index) => ({
        stroke: colour(line.colour),
        fill: index === 0 && isFilled ? `${colour(line.colour)}22` : undefined,
        width: line.colour === 'chart-other' ? 1 : 1.5,
        dash: line.isLimit ? [6, 4] : undefined,
        spanGaps: isLevel && !line.isLimit,
        points: { show: true, size: 5, fill: colour(line.colour), filter: isolated },
      })),
    ],
    axes: [
      {
        ...axis,
        size: 28,
        space: 64,
        incrs: MINUTES.map((minutes) => 60 * minutes),
        grid: { show: false },
        values: (_, ticks) => ticks.map((tick) => clock(new Date(1000 * tick)).slice(0, 5)),
      },
      {
        ...axis,
        size: 68,
        incrs: ticks,
        values: (_, shown) => shown.map((tick) => format(tick)),
      },
    ],
    hooks: {
      draw: [(plot) => drawMarks(plot, host.marks, colour('line-strong'))],
      setCursor: [(plot) => pointed(plot.cursor.idx ?? null)],
    },
  };
}

/** @param {Plot} plot @param {import('./chart.js').Mark[]} marks @param {string} colour */
function drawMarks(plot, marks, colour) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.strokeStyle = colour;
  ctx.lineWidth = 1;
  ctx.setLineDash([3, 3]);
  for (const mark of marks) {
    const x = Math.round(plot.valToPos(mark.at, 'x', true));
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
  }
  ctx.restore();
}
