// @ts-check
// What can be restored: the newest time of each tenant, and the files that can't be used.

import { html, nothing } from '../vendor/lit/index.js';
import { dateTime, duration, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { badge, table } from '../components/parts.js';
import { scopeName } from './scope.js';

/**
 * @typedef {Api['BackupStatus']} Status
 * @typedef {Api['RestorableTimes']} Times
 */

const SHOWN_TENANTS = 50;
const SHOWN_PROBLEMS = 10;

/** @returns {import('../components/change.js').Action} */
export function testAllAction() {
  return {
    title: 'Test all backups',
    act: 'Test',
    done: 'All backups and the archive passed the test',
    method: 'POST',
    path: '/admin/v1/backup-store:try',
    body: {},
    effect: 'Every file of the backups and of the archive is read. No key is written.',
    cli: 'backup try --all',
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
 * @param {Times[]} tenants
 */
export function tenantTable(tenants) {
  const rank = (/** @type {Times} */ one) => (one.tenant === 'system' ? -1 : Date.parse(one.newest_at ?? '') || 0);
  const shown = [...tenants].sort((one, other) => rank(one) - rank(other)).slice(0, SHOWN_TENANTS);
  /** @type {Parameters<typeof table<Times>>[1]} */
  const columns = [
    ['Keys of', (one) => scopeName(one.tenant)],
    ['Restorable to', (one) => (one.newest_at ? dateTime(one.newest_at) : html`<small>No usable backup</small>`)],
    [
      'Gaps',
      ({ recent_gaps: gaps, recent_gap_ms: ms, backup_at: since }) =>
        gaps && since
          ? html`${plural(gaps, 'gap')}, ${duration(ms)}<small class="sub"
                >since the backup of ${dateTime(since)}</small
              >`
          : '–',
    ],
    ['Encryption key', (one) => (one.key_ids.length ? one.key_ids.map((id) => html`<code>${id}</code> `) : '–')],
    [
      'Last test',
      ({ last_test: test }) =>
        test?.tested_at ? html`${badge(test.state)}<small class="sub">${dateTime(test.tested_at)}</small>` : '–',
    ],
  ];
  return html`${table('restorable', columns, shown)}
  ${tenants.length > shown.length ? html`<p>The command <code>quorate backup status</code> lists all ${tenants.length - 1} tenants.</p>` : nothing}`;
}
