// @ts-check
// The restorable times of one tenant, or of the cluster: in a sentence, on a timeline, and in a table.

import { html, nothing, svg } from '../vendor/lit/index.js';
import { dateTime, duration, plural } from '../components/format.js';
import { table } from '../components/parts.js';

/**
 * @typedef {Api['BackupStatus']} Status the status of one tenant, which has at most 1,000 ranges
 * @typedef {{from: string, to: string, kind: keyof typeof KINDS, backup?: string}} Period a range, or a gap
 */

/** Ranges that are this close have no gap between them. */
const PRECISION_MS = 1000;

/** The marks differ in their height, so that they can be told apart without colour. They are drawn in this order. */
const KINDS = {
  gap: { words: 'Not restorable', height: 4 },
  pending: { words: 'Not archived yet', height: 4 },
  restorable: { words: 'Restorable', height: 55 },
  pause: { words: 'Pause: no changes are missing', height: 20 },
  missing: { words: 'Changes are missing', height: 100 },
};

/** @param {{from: string, to: string}} period */
const lengthMs = ({ from, to }) => Date.parse(to) - Date.parse(from);

/** All periods up to the time of the status, the oldest first. @param {Status} status @returns {Period[]} */
function periodsOf({ tenants: [{ ranges }], checked_at: now }) {
  return ranges.flatMap(({ from, to, backup_id: backup, gap_after: kind }, index) => {
    /** @type {Period[]} */
    const [range, gap] = [
      { from, to, kind: 'restorable', backup },
      { from: to, to: ranges[index + 1]?.from ?? now, kind: kind ?? 'gap' },
    ];
    return lengthMs(gap) > PRECISION_MS ? [range, gap] : [range];
  });
}

/** @param {Status} status */
export function timesText(status) {
  const { ranges } = status.tenants[0];
  if (!status.archive)
    return 'The archive of changes is off, so only the states of the backups can be restored. An operator can turn it on by setting backup.archive_interval_ms on every node.';
  const last = ranges[ranges.length - 1];
  const gaps = periodsOf(status)
    .slice(0, -1)
    .filter(({ kind }) => kind !== 'restorable');
  const pauses = gaps.filter(({ kind }) => kind === 'pause').length;
  const exceptions = [
    ...(pauses > 0 ? [plural(pauses, 'pause')] : []),
    ...(gaps.length > pauses ? [plural(gaps.length - pauses, pauses > 0 ? 'other gap' : 'gap')] : []),
  ];
  const later =
    last.gap_after === 'pending'
      ? ' Later times follow as they are archived.'
      : last.gap_after
        ? ' Later times need a new backup.'
        : '';
  return `You can choose a time from ${dateTime(ranges[0].from)} to ${dateTime(last.to)}${exceptions.length > 0 ? `, except in ${exceptions.join(' and ')}` : ''}.${later}`;
}

/** @param {keyof typeof KINDS} kind @param {number} x @param {number} width in percent @param {string} title */
function mark(kind, x, width, title) {
  const { height } = KINDS[kind];
  // A rectangle without a width is not drawn, not even its outline.
  return svg`<rect class=${kind} x="${x}%" width="${Math.max(width, 0.01)}%" y="${50 - height / 2}%" height="${height}%"><title>${title}</title></rect>`;
}

/**
 * The table is labelled by the element `restorable-times`. It can be long, so it exists only while it is open.
 * @param {Status} status @param {boolean} isOpen @param {(isOpen: boolean) => void} toggled
 */
export function timeline(status, isOpen, toggled) {
  const periods = periodsOf(status);
  const whole = { from: periods[0].from, to: periods[periods.length - 1].to };
  const percent = (/** @type {string} */ from, /** @type {string} */ to) =>
    (100 * lengthMs({ from, to })) / Math.max(1, lengthMs(whole));
  const kinds = /** @type {Period['kind'][]} */ (Object.keys(KINDS)).filter((kind) =>
    periods.some((one) => one.kind === kind),
  );
  const marks = kinds
    .flatMap((kind) => periods.filter((one) => one.kind === kind))
    .map(({ kind, from, to }) =>
      mark(
        kind,
        percent(whole.from, from),
        percent(from, to),
        `${KINDS[kind].words}, ${duration(lengthMs({ from, to }))}`,
      ),
    );
  /** @type {Parameters<typeof table<Period>>[1]} */
  const columns = [
    ['From', (one) => dateTime(one.from)],
    ['To', (one) => dateTime(one.to)],
    ['Length', (one) => (lengthMs(one) ? duration(lengthMs(one)) : '–')],
    ['State', (one) => KINDS[one.kind].words],
    ['Restored from', (one) => one.backup ?? '–'],
  ];
  return html`<div class="timeline">
    <p>${timesText(status)}${status.complete ? nothing : ' Older backups were not examined in time.'}</p>
    <svg role="img" aria-label="Timeline of the periods in the table below">${marks}</svg>
    <div class="axis"><span>${dateTime(whole.from)}</span><span>${dateTime(whole.to)}</span></div>
    <div class="legend">
      ${kinds.map((kind) => html`<span><svg aria-hidden="true">${mark(kind, 0, 100, '')}</svg>${KINDS[kind].words}</span>`)}
    </div>
    <details
      ?open=${isOpen}
      @toggle=${(/** @type {Event & {target: HTMLDetailsElement}} */ { target }) => toggled(target.open)}
    >
      <summary>Show as a table</summary>
      ${isOpen ? table('restorable-times', columns, periods.toReversed(), { isDim: (one) => !one.backup }) : nothing}
    </details>
  </div>`;
}
