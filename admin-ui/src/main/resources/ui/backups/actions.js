// @ts-check
// The actions on backups and their schedules.

import { ifMatch } from '../api/api.js';
import { options } from '../api/commands.js';
import { priorityField } from '../components/actions.js';
import { timeHint } from '../components/format.js';
import { PAUSE_FIELDS, SELECTION_FIELDS, selectionOptions, selectors } from '../components/selection.js';
import { PRESETS, cronWords } from './cron.js';
import { restorePlan } from './restore-plan.js';
import { groupOf, inSentence, isTenant, scopeField } from './scope.js';

/** @typedef {import('../components/change.js').Action} Action */
/** @typedef {import('../components/change.js').Field} Field */

/** @param {string} scope */
function backupsPath(scope) {
  return groupOf(scope) ? `/admin/v1/groups/${groupOf(scope)}/backups` : `/admin/v1/backups?tenant=${scope}`;
}

/** @param {string} scope */
function schedulePath(scope) {
  return groupOf(scope) ? `/admin/v1/groups/${groupOf(scope)}/backup-schedule` : `/admin/v1/backup-schedules/${scope}`;
}

/** The CLI's name of a schedule. @param {string} scope */
const scheduleArgument = (scope) => (groupOf(scope) ? `--group ${groupOf(scope)}` : scope);

/** @param {string} scope */
function backupOption(scope) {
  if (isTenant(scope)) return `--tenant ${scope}`;
  return scope === 'system' ? '--cluster' : `--group ${groupOf(scope)}`;
}

/**
 * @param {boolean} owned whether a tenant's owner acts
 * @param {string | string[]} scopes the backup's scope, or those to choose from
 * @returns {Action}
 */
export function backUpAction(owned, scopes) {
  const only = typeof scopes === 'string' ? scopes : '';
  const effect = 'Reads and writes continue meanwhile. The backup is listed once it is complete.';
  return {
    title: `Back up ${only ? inSentence(only) : 'the cluster, a tenant or a group'}`,
    act: 'Back up',
    done: (job) => `Backup ${job.target.slice('backup/'.length)} created`,
    method: 'POST',
    path: backupsPath(only),
    effect,
    reword: ({ tenant = only }) =>
      groupOf(tenant) ? { effect: `This saves the keys that all tenants have in ${groupOf(tenant)}. ${effect}` } : {},
    fields: [
      ...(typeof scopes === 'string' ? [] : [scopeField('What to back up', 'tenant', scopes)]),
      priorityField(owned),
    ],
    pathOf: ({ tenant = only }) => backupsPath(tenant),
    shape: ({ tenant: _, ...members }) => members,
    cli: ({ tenant = only, ...members }) => `backup create ${backupOption(tenant)}${options(members)}`,
  };
}

const RETENTION = 'Scheduled backups that are no longer kept are deleted.';

/**
 * Creates a schedule, or edits one. The dialog has a field for each rule, since the request replaces them all.
 * @param {boolean} owned whether a tenant's owner acts
 * @param {string | string[]} scopes the schedule's scope, or those to choose from
 * @param {Api['BackupSchedule']} [present] the schedule to edit
 * @returns {Action}
 */
export function scheduleAction(owned, scopes, present) {
  const only = typeof scopes === 'string' ? scopes : '';
  /**
   * @param {string} label
   * @param {'keep' | 'keep_days' | 'keep_weeks' | 'keep_months'} member
   * @param {string} hint
   * @returns {Field}
   */
  const kept = (label, member, hint) => ({
    label,
    member,
    value: String(present?.[member] || ''),
    hint,
    kind: 'number',
  });
  const cron = present?.cron ?? PRESETS[0];
  const hasOlder =
    present?.keep_days || present?.keep_weeks || present?.keep_months || (!owned && present?.keep_within);
  /** The form's values without those that only choose the path or other fields. @param {Record<string, any>} members @returns {Record<string, any>} */
  const settings = ({ tenant: _tenant, preset, older: _, ...members }) => ({
    cron: preset ?? cron,
    trial: false,
    ...members,
  });
  // Only staff can change this rule.
  const within = owned && present?.keep_within ? { keep_within: present.keep_within } : {};
  return {
    title: `${present ? 'Edit the backup schedule' : 'Schedule backups'}${only && ` of ${inSentence(only)}`}`,
    act: present ? 'Save the schedule' : 'Schedule',
    done: 'Schedule saved',
    method: 'PUT',
    path: schedulePath(only),
    pathOf: ({ tenant = only }) => schedulePath(tenant),
    headers: present ? ifMatch(present.etag) : { 'If-None-Match': '*' },
    body: within,
    shape: settings,
    taken: present
      ? undefined
      : (_, { tenant = only }) => `There is already a schedule for ${inSentence(tenant)}. Edit that schedule instead.`,
    effect: RETENTION,
    reword: (members) => {
      const { cron, time_zone: zone = 'UTC' } = settings(members);
      return cronWords(cron) ? { effect: `${cronWords(cron)} ${zone}. ${RETENTION}` } : {};
    },
    fields: [
      ...(typeof scopes === 'string' ? [] : [scopeField('What to back up', 'tenant', scopes)]),
      {
        label: 'When',
        member: 'preset',
        value: PRESETS.includes(cron) ? cron : '',
        choices: [...PRESETS.map((preset) => [preset, cronWords(preset)]), ['', 'At other times (cron)']],
      },
      {
        label: 'Minute, hour, day of month, month, day of week',
        member: 'cron',
        value: cron,
        required: true,
        applies: ({ preset }) => !preset,
      },
      { label: 'Time zone', member: 'time_zone', value: present?.time_zone, hint: 'UTC' },
      kept('Backups to keep', 'keep', 'Default: 7, and one a day for 7 days'),
      { label: 'Also keep older backups', member: 'older', kind: 'check', value: hasOlder ? 'true' : '' },
      ...[
        kept('One a day, for this many days', 'keep_days', 'Default: 7 without a number above'),
        kept('One a week, for this many weeks', 'keep_weeks', '0'),
        kept('One a month, for this many months', 'keep_months', '0'),
        ...(owned
          ? []
          : [
              {
                label: 'All that are younger than',
                member: 'keep_within',
                kind: /** @type {const} */ ('duration'),
                value: present?.keep_within ?? '',
                hint: 'Such as 30d',
              },
            ]),
      ].map((field) => ({ ...field, applies: (/** @type {Record<string, any>} */ { older }) => !!older })),
      {
        label: 'Test each backup',
        member: 'trial',
        kind: 'check',
        value: present?.trial ? 'true' : '',
      },
      priorityField(owned, present?.priority),
    ],
    cli: ({ tenant = only, ...form }) => {
      const { trial, ...members } = settings(form);
      // The command keeps the rules that it does not name.
      const defaults = present
        ? {
            time_zone: 'UTC',
            keep: 7,
            keep_days: members.keep === undefined ? 7 : 0,
            keep_weeks: 0,
            keep_months: 0,
            ...(owned ? {} : { keep_within: '0d' }),
            priority: 'normal',
          }
        : {};
      return `backup schedule ${scheduleArgument(tenant)}${options({ ...defaults, ...members })} --${trial ? '' : 'no-'}try`;
    },
  };
}

/** @param {string} scope @returns {Action} */
export function unscheduleAction(scope) {
  const path = schedulePath(scope);
  return {
    title: `Delete the backup schedule of ${inSentence(scope)}`,
    act: 'Delete the schedule',
    done: 'Schedule deleted',
    method: 'DELETE',
    path,
    effect: 'It makes no further backups. The existing ones stay.',
    cli: `backup unschedule ${scheduleArgument(scope)}`,
  };
}

/** @type {Field} */
const PREFIX = { label: 'Only keys that begin with', member: 'prefix' };

/** @param {boolean} isArchived whether the archive has the changes since the backup @returns {Field[]} */
function laterTime(isArchived) {
  const hint = `${timeHint()}, or latest`;
  return isArchived ? [{ label: 'As of (empty: the time of the backup)', member: 'at', kind: 'time', hint }] : [];
}

/** @param {Field[]} fields */
const folded = (fields) => fields.map((field) => ({ ...field, isFolded: true }));

/** @param {Api['Backup']} backup */
const tenantsOf = (backup) => backup.tenants.map(({ name }) => name);

/**
 * A restore into a new tenant.
 * @param {Api['Backup']} saved @param {boolean} owned whether a tenant's owner acts @param {boolean} isArchived
 * @returns {Action}
 */
export function restoreAction(saved, owned, isArchived) {
  const backup = saved.backup_id;
  const isOfCluster = saved.tenant === 'system';
  return {
    title: `Restore ${backup}`,
    act: 'Restore',
    done: (job) => `Restored into ${job.tenant}`,
    method: 'POST',
    path: '/admin/v1/restores',
    body: { backup },
    preview: {
      path: `/admin/v1/backups/${backup}:plan-restore`,
      body: ({ priority: _, ...members }) => (!isOfCluster || members.source ? members : null),
      show: restorePlan,
    },
    effect: owned
      ? 'A new tenant gets the keys, with you as its owner. Your tenant stays as it is: compare the two, and copy over what you miss. The new one is deleted after a week.'
      : 'The new tenant is suspended until it has all keys. It has no users: create one afterwards.',
    ...(owned ? {} : { input: { label: 'New tenant', member: 'into' } }),
    fields: [
      ...(isOfCluster ? [scopeField('Tenant in the backup', 'source', tenantsOf(saved))] : []),
      ...folded([...laterTime(isArchived), PREFIX, priorityField(owned)]),
    ],
    cli: (members, into) => `restore start ${backup}${options({ into: !owned && into, ...members })}`,
  };
}

/**
 * @param {Api['Backup']} saved @param {boolean} owned whether a tenant's owner acts @param {boolean} isArchived
 * @returns {Action}
 */
export function restoreInPlaceAction(saved, owned, isArchived) {
  const backup = saved.backup_id;
  const path = `/admin/v1/backups/${backup}`;
  // The tenant of a cluster backup is chosen in the dialog.
  const only = saved.group ?? (saved.tenant === 'system' ? '' : saved.tenant);
  /** The values with which the restore was requested. @type {Record<string, any>} */
  let sent = {};
  /** @param {Record<string, any>} members */
  const named = (members) => [...(members.prefix ? [members.prefix] : []), ...selectors(members)];
  /** @param {Record<string, any>} members */
  const hasSeveral = (members) => selectors(members).length > 0;
  /** @param {Record<string, any>} members */
  const scope = ({ target = only, prefix, ...members }) =>
    `${hasSeveral(members) ? 'the selected keys of ' : prefix ? `${prefix} of ` : ''}${saved.group ? 'group ' : ''}${target || 'a tenant'}`;
  return {
    title: `Restore ${scope({})} in place`,
    act: 'Replace the current keys',
    reword: (members) => ({
      title: `Restore ${scope(members)} in place`,
      ...(members.prefix ? { act: 'Replace the keys with this prefix' } : {}),
      ...(hasSeveral(members) ? { act: 'Replace the selected keys' } : {}),
    }),
    send: (members, send) => {
      sent = members;
      return send();
    },
    done: () => `Restored ${scope(sent)} in place`,
    advice: (job) =>
      job.saved_as
        ? `To undo this, restore the backup ${job.saved_as} in place${hasSeveral(sent) ? `, with the same prefixes and patterns: ${named(sent).join(', ')}` : sent.prefix ? `, with the prefix ${sent.prefix}` : ''}.`
        : '',
    method: 'POST',
    path: `${path}:restore-in-place`,
    body: { target: only },
    preview: {
      path: `${path}:plan-restore`,
      body: ({ priority: _, online: _online, controllers_stopped: _stopped, target = only, ...members }) =>
        target ? { ...members, target } : null,
      show: restorePlan,
    },
    effect: `The keys return to their state in ${backup}, in one step while ${saved.group ? 'their tenants are' : 'the tenant is'} paused. They are backed up first, so you can undo this.`,
    word: ({ target = only }) => target || 'the tenant',
    fields: [
      ...(only ? [] : [scopeField('Tenant', 'target', tenantsOf(saved))]),
      ...folded([PREFIX, ...laterTime(isArchived), ...SELECTION_FIELDS, ...PAUSE_FIELDS, priorityField(owned)]),
    ],
    cli: ({ target = only, prefixes, patterns, ...members }) =>
      `restore in-place ${backup} ${target}${options(members)}${selectionOptions({ prefixes, patterns })}`,
  };
}

/**
 * An action that changes no tenant.
 * @param {'verify' | 'try' | 'delete'} kind @param {string} backup
 * @param {boolean} owned whether a tenant's owner acts
 * @returns {Action}
 */
export function backupAction(kind, backup, owned) {
  const path = `/admin/v1/backups/${encodeURIComponent(backup)}`;
  switch (kind) {
    case 'verify':
      return {
        title: `Verify ${backup}`,
        act: 'Verify',
        done: `Backup ${backup} is intact`,
        method: 'POST',
        path: `${path}:verify`,
        body: {},
        effect: 'All of its files are read and compared with their checksums.',
        cli: `backup verify ${backup}`,
      };
    case 'try':
      return {
        title: `Test ${backup}`,
        act: 'Test',
        done: `Backup ${backup} passed the test`,
        method: 'POST',
        path: `${path}:try`,
        body: {},
        effect: 'Every key is decrypted and decoded, as in a restore. No key is written.',
        fields: [priorityField(owned)],
        cli: (members) => `backup try ${backup}${options(members)}`,
      };
    case 'delete':
      return {
        title: `Delete ${backup}`,
        act: 'Delete',
        done: 'Backup deleted',
        method: 'DELETE',
        path,
        effect: 'Its files are deleted from the backup store.',
        word: backup,
        cli: `backup delete ${backup} --yes`,
      };
  }
}

/**
 * A restore into a new tenant, for which the cluster chooses the backup.
 * @param {string} tenant @param {string} range the times that can be restored, in words @param {boolean} owned
 * @returns {Action}
 */
export function restoreToTimeAction(tenant, range, owned) {
  return {
    title: `Restore ${tenant} to a time`,
    act: 'Restore',
    done: (job) => `Restored into ${job.tenant}`,
    method: 'POST',
    path: '/admin/v1/restores',
    body: { source: tenant },
    effect: `${range} A new tenant gets the keys of that time, and ${tenant} is not changed.`,
    ...(owned ? {} : { input: { label: 'New tenant', member: 'into' } }),
    fields: [{ label: 'As of', member: 'at', kind: 'time', hint: timeHint(), required: true }, PREFIX],
    cli: (members, into) => `restore start --source ${tenant}${options({ into: !owned && into, ...members })}`,
  };
}
