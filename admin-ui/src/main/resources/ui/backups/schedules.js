// @ts-check
// The table of backup schedules.

import { html, nothing } from '../vendor/lit/index.js';
import { dateTime } from '../components/format.js';
import { table } from '../components/parts.js';
import { scheduleAction, unscheduleAction } from './actions.js';
import { cronWords } from './cron.js';
import { groupOf, inSentence, scopeName, scopeOf } from './scope.js';

/** @typedef {(action: import('../components/change.js').Action) => void} Open */

/**
 * @param {Api['BackupSchedule'][]} schedules
 * @param {boolean} owned whether a tenant's owner acts
 * @param {Open | null} open null: the user can't change them
 */
export function scheduleTable(schedules, owned, open) {
  return table(
    'schedules',
    [
      ['Backups of', (one) => scopeName(scopeOf(one))],
      ['When', (one) => html`${cronWords(one.cron) || html`<code>${one.cron}</code>`} ${one.time_zone}`],
      ['Next', (one) => dateTime(one.next_at)],
      ['Keep', (one) => one.retention + (one.trial ? '; each backup is tested' : ''), 'whole'],
      ['Priority', (one) => one.priority ?? 'normal'],
      ['Actions', (one) => (open ? buttons(one, owned, open) : nothing), 'actions'],
    ],
    schedules,
  );
}

/** @param {Api['BackupSchedule']} schedule @param {boolean} owned @param {Open} open */
function buttons(schedule, owned, open) {
  const scope = scopeOf(schedule);
  const name = groupOf(scope) ? inSentence(scope) : scope;
  return html`<button
      class="small"
      aria-label="Edit the schedule of ${name}"
      @click=${() => open(scheduleAction(owned, scope, schedule))}
    >
      Edit…
    </button>
    <button class="small" aria-label="Delete the schedule of ${name}" @click=${() => open(unscheduleAction(scope))}>
      Delete…
    </button>`;
}
