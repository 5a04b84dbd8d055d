// @ts-check
// The actions on backups and their schedules.

import { ifMatch } from '../api/api.js';
import { curl, options } from '../api/commands.js';
import { priorityField } from '../components/actions.js';
import { timeHint } from '../components/format.js';

/** @typedef {import('../components/change.js').Action} Action */
/** @typedef {import('../components/change.js').Field} Field */

/** @param {string} [tenant] the only one that it can be @returns {Action} */
export function backUpAction(tenant) {
  const path = '/admin/v1/backups?tenant=';
  return {
    title: `Back up ${tenant ?? 'a tenant'}`,
    act: 'Back up',
    method: 'POST',
    path: path + encodeURIComponent(tenant ?? ''),
    effect: `The tenant is served meanwhile. The backup is listed once it is complete.${
      tenant ? '' : ' The tenant system stands for the whole cluster.'
    }`,
    ...(tenant ? {} : { input: { label: 'Tenant' } }),
    fields: [priorityField(tenant !== undefined)],
    commands: (members) => ({
      cli: `quorate backup create --tenant ${tenant ?? 'TENANT'}${options(members)}`,
      curl: curl('POST', path + (tenant ?? 'TENANT'), members.priority && members),
    }),
  };
}

/**
 * Creates a schedule, or edits one. The dialog has a field for each rule, since the request replaces them all.
 * @param {boolean} owned whether a tenant's owner acts
 * @param {string} [tenant] the only one that it can be
 * @param {Api['BackupSchedule']} [present] the schedule to edit
 * @returns {Action}
 */
export function scheduleAction(owned, tenant, present) {
  const path = '/admin/v1/backup-schedules/';
  /** @type {Record<string, string>} */
  const headers = present ? ifMatch(present.etag) : { 'If-None-Match': '*' };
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
  // Only staff can change this rule.
  const within = owned && present?.keep_within ? { keep_within: present.keep_within } : {};
  return {
    title: present ? `Edit the backup schedule of ${tenant}` : `Schedule backups of ${tenant ?? 'a tenant'}`,
    act: present ? 'Save the schedule' : 'Schedule',
    method: 'PUT',
    path: path + (tenant ?? ''),
    headers,
    body: within,
    taken: present ? undefined : (typed) => `${tenant ?? typed} already has a schedule. Edit that schedule instead.`,
    effect: `Backups that the schedule does not keep are deleted.${tenant ? '' : ' The tenant system stands for the whole cluster.'}`,
    ...(tenant ? {} : { input: { label: 'Tenant' } }),
    fields: [
      {
        label: 'Minute, hour, day of month, month, day of week',
        member: 'cron',
        value: present?.cron ?? '0 3 * * *',
        required: true,
      },
      { label: 'Time zone', member: 'time_zone', value: present?.time_zone, hint: 'UTC' },
      kept('Backups to keep', 'keep', 'Default: 7'),
      kept('Also keep one a day, for this many days', 'keep_days', '0'),
      kept('Also keep one a week, for this many weeks', 'keep_weeks', '0'),
      kept('Also keep one a month, for this many months', 'keep_months', '0'),
      ...(owned
        ? []
        : [
            {
              label: 'Also keep all that are younger than',
              member: 'keep_within',
              value: present?.keep_within ?? '',
              hint: 'Such as 30d',
            },
          ]),
      {
        label: 'Test-restore each backup of a tenant',
        member: 'trial',
        kind: 'check',
        value: present?.trial ? 'true' : '',
      },
      priorityField(owned, present?.priority),
    ],
    commands: (members) => {
      // The command keeps the rules that it does not name.
      const defaults = present
        ? {
            time_zone: 'UTC',
            keep: 7,
            keep_days: 0,
            keep_weeks: 0,
            keep_months: 0,
            ...(owned ? {} : { keep_within: '0d' }),
            priority: 'normal',
          }
        : {};
      const rules = Object.entries({ ...defaults, ...members })
        .filter(([name]) => name !== 'trial')
        .map(([name, value]) => [name.replace('_', '-'), String(value)]);
      return {
        cli: `quorate backup schedule ${tenant ?? 'TENANT'}${options(Object.fromEntries(rules))} --${members.trial ? '' : 'no-'}try`,
        curl: curl('PUT', path + (tenant ?? 'TENANT'), { ...within, ...members }, headers),
      };
    },
  };
}

/** @param {string} tenant @returns {Action} */
export function unscheduleAction(tenant) {
  const path = `/admin/v1/backup-schedules/${tenant}`;
  return {
    title: `End the backup schedule of ${tenant}`,
    act: 'End the schedule',
    method: 'DELETE',
    path,
    effect: 'Its backups stay.',
    commands: { cli: `quorate backup unschedule ${tenant}`, curl: curl('DELETE', path) },
  };
}

/**
 * An action on one backup.
 * @param {'restore' | 'in-place' | 'verify' | 'try' | 'delete'} kind @param {string} backup
 * @param {string} of the tenant or group that it is of
 * @param {boolean} owned whether a tenant's owner acts
 * @returns {Action}
 */
export function backupAction(kind, backup, of, owned) {
  const path = `/admin/v1/backups/${encodeURIComponent(backup)}`;
  switch (kind) {
    case 'restore':
      return {
        title: `Restore ${backup}`,
        act: 'Restore',
        method: 'POST',
        path: '/admin/v1/restores',
        body: { backup },
        preview: {
          path: `${path}:plan-restore`,
          body: ({ priority: _, ...members }) => (of !== 'system' || members.source ? members : null),
        },
        effect: owned
          ? 'A new tenant gets the keys, with you as its owner. Your tenant stays as it is: compare the two, and copy over what you miss. The new one is deleted after a week.'
          : 'The new tenant is suspended until it has all keys. It has no users: create one afterwards.',
        ...(owned ? {} : { input: { label: 'New tenant', member: 'into' } }),
        fields: [
          ...(of === 'system' ? [{ label: 'Tenant in the backup', member: 'source', value: 'default' }] : []),
          {
            label: 'As of (a later moment, if changes are archived)',
            member: 'at',
            kind: 'time',
            hint: `${timeHint()}, or latest`,
          },
          { label: 'Only keys that begin with', member: 'prefix' },
          priorityField(owned),
        ],
        commands: (members) => ({
          cli: `quorate restore start ${backup}${owned ? '' : ' --into TENANT'}${options(members)}`,
          curl: curl('POST', '/admin/v1/restores', { backup, ...(owned ? {} : { into: 'TENANT' }), ...members }),
        }),
      };
    case 'in-place':
      return {
        title: `Restore ${backup} in place`,
        act: 'Replace the present keys',
        method: 'POST',
        path: `${path}:restore-in-place`,
        body: of === 'system' ? {} : { target: of },
        preview: {
          path: `${path}:plan-restore`,
          body: ({ priority: _, ...members }, typed) =>
            of !== 'system' || typed ? { ...members, target: of === 'system' ? typed : of } : null,
        },
        effect:
          'The present keys are backed up first, so that this can be undone. Then keys that differ are written, and those that the backup lacks are deleted, while the tenant is served.',
        ...(of === 'system' ? { input: { label: 'Tenant whose keys are replaced', member: 'target' } } : { word: of }),
        fields: [
          {
            label: 'As of (a later moment, if changes are archived)',
            member: 'at',
            kind: 'time',
            hint: `${timeHint()}, or latest`,
          },
          { label: 'Only keys that begin with', member: 'prefix' },
          priorityField(owned),
        ],
        commands: (members) => ({
          cli: `quorate restore in-place ${backup} ${of === 'system' ? 'TENANT' : of}${options(members)}`,
          curl: curl('POST', `${path}:restore-in-place`, { target: of === 'system' ? 'TENANT' : of, ...members }),
        }),
      };
    case 'verify':
      return {
        title: `Verify ${backup}`,
        act: 'Verify',
        method: 'POST',
        path: `${path}:verify`,
        body: {},
        effect: 'All of its files are read and compared with their checksums.',
        commands: { cli: `quorate backup verify ${backup}`, curl: curl('POST', `${path}:verify`) },
      };
    case 'try':
      return {
        title: `Test ${backup}`,
        act: 'Test',
        method: 'POST',
        path: `${path}:try`,
        body: {},
        effect: 'It is restored into a tenant that nobody can use, compared, and deleted.',
        fields: [priorityField(owned)],
        commands: (members) => ({
          cli: `quorate backup try ${backup}${options(members)}`,
          curl: curl('POST', `${path}:try`, members.priority && members),
        }),
      };
    case 'delete':
      return {
        title: `Delete ${backup}`,
        act: 'Delete',
        method: 'DELETE',
        path,
        effect: 'Its files are deleted from the backup store.',
        word: backup,
        commands: { cli: `quorate backup delete ${backup} --yes`, curl: curl('DELETE', path) },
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
    method: 'POST',
    path: '/admin/v1/restores',
    body: { source: tenant },
    effect: `${range} A new tenant gets the keys of that time, and ${tenant} is not changed.`,
    ...(owned ? {} : { input: { label: 'New tenant', member: 'into' } }),
    fields: [
      { label: 'As of', member: 'at', kind: 'time', hint: timeHint(), required: true },
      { label: 'Only keys that begin with', member: 'prefix' },
    ],
    commands: (members) => ({
      cli: `quorate restore start --source ${tenant}${owned ? '' : ' --into TENANT'}${options(members)}`,
      curl: curl('POST', '/admin/v1/restores', { source: tenant, ...(owned ? {} : { into: 'TENANT' }), ...members }),
    }),
  };
}
