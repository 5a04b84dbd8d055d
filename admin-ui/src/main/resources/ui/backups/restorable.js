// @ts-check
// What can be restored: the newest time of each tenant, all times of one, and the files that can't be used.

import { html, nothing } from '../vendor/lit/index.js';
import { curl } from '../api/commands.js';
import { dateTime, duration, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { badge, table } from '../components/parts.js';
import { inSentence, scopeName } from './scope.js';

/**
 * @typedef {Api['BackupStatus']} Status
 * @typedef {Api['RestorableTimes']} Times
 * @typedef {{from: string, to: string, backup: string | null}} Period a range, or without a backup a gap
 */

const SHOWN_TENANTS = 50;
const SHOWN_PROBLEMS = 10;

/** Ranges that are this close have no gap between them. */
const PRECISION_MS = 1000;

/** @param {Period} period */
const lengthMs = ({ from, to }) => Date.parse(to) - Date.parse(from);

/** @returns {import('../components/change.js').Action} */
export function testAllAction() {
  const path = '/admin/v1/backup-store:try';
  return {
    title: 'Test all backups',
    act: 'Test',
    done: 'All backups and the archive passed the test',
    method: 'POST',
    path,
    body: {},
    effect: 'Every file of the backups and of the archive is read. No key is written.',
    commands: { cli: 'quorate backup try --all', curl: curl('POST', path) },
  };
}

/** @param {Status} status */
export function problemList({ backups, archive_losses: losses }) {
  const problems = [...backups, ...losses].flatMap(({ problem }) => problem ?? []);
  return html`${problems.slice(0, SHOWN_PROBLEMS).map((text) => html`<p class="notice bad">${icon('stop')}<span class="name">${text}</span></p>`)}
  ${problems.length > SHOWN_PROBLEMS ? html`<p>The command <code>quorate backup status</code> lists all ${problems.length} problems.</p>` : nothing}`;
}

/**
 * The cluster comes first, and then the tenants with the oldest restorable times.
 * @param {Status} status
 * @param {((tenant: string) => void) | null} showTimes
 */
export function tenantTable({ tenants }, showTimes) {
  const rank = (/** @type {Times} */ one) => (one.tenant === 'system' ? -1 : Date.parse(one.newest_at ?? '') || 0);
  const shown = [...tenants].sort((one, other) => rank(one) - rank(other)).slice(0, SHOWN_TENANTS);
  /** @type {Parameters<typeof table<Times>>[1]} */
  const columns = [
    ['Keys of', (one) => scopeName(one.tenant)],
    ['Restorable to', (one) => (one.newest_at ? dateTime(one.newest_at) : html`<small>No usable backup</small>`)],
    ['Gaps', (one) => (one.gaps ? `${plural(one.gaps, 'gap')}, ${duration(one.gap_ms)}` : '–')],
    ['Keys needed', (one) => (one.key_ids.length ? one.key_ids.map((id) => html`<code>${id}</code> `) : '–')],
    [
      'Last test',
      ({ last_test: test }) =>
        test?.tested_at ? html`${badge(test.state)}<small class="sub">${dateTime(test.tested_at)}</small>` : '–',
    ],
    [
      'Actions',
      (one) =>
        showTimes && one.newest_at
          ? html`<button
              class="small"
              aria-label="Show the times of ${inSentence(one.tenant)}"
              @click=${() => showTimes(one.tenant)}
            >
              Times
            </button>`
          : nothing,
      'actions',
    ],
  ];
  return html`${table('restorable', columns, shown)}
  ${tenants.length > shown.length ? html`<p>The command <code>quorate backup status</code> lists all ${tenants.length - 1} tenants.</p>` : nothing}`;
}

/** All times of one tenant, the newest first. @param {Status} status */
export function periodTable({ tenants: [times], complete }) {
  /** @type {Period[]} */
  const periods = [];
  for (const { from, to, backup_id: backup } of times.ranges) {
    const gap = { from: periods[0]?.to ?? from, to: from, backup: null };
    periods.unshift({ from, to, backup }, ...(lengthMs(gap) > PRECISION_MS ? [gap] : []));
  }
  /** @type {Parameters<typeof table<Period>>[1]} */
  const columns = [
    ['From', (one) => dateTime(one.from)],
    ['To', (one) => dateTime(one.to)],
    ['Length', (one) => (lengthMs(one) ? duration(lengthMs(one)) : '–')],
    ['Restored from', (one) => one.backup ?? 'Nothing: a gap'],
  ];
  return html`<h3 id="restorable-times">Times of ${inSentence(times.tenant)}</h3>
    ${table('restorable-times', columns, periods, { isDim: (one) => !one.backup })}
    ${complete ? nothing : html`<p>Older backups were not examined in time.</p>`}`;
}
