// @ts-check
// Actions as a shell would do them: the same API, so that what was clicked once can be scripted.

import { ROOT } from './address.js';
import { ifMatch } from './api.js';
import { parseSize, timeHint, zonedTime } from '../components/format.js';

/** A word for a shell: what others have written must not be commands. @param {string} text */
export function quoted(text) {
  return /^[\w./:@%=+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** The members of a body as the CLI's options of the same names. @param {Record<string, string>} members */
export function options(members) {
  return Object.entries(members).map(([name, value]) => ` --${name}=${quoted(value)}`).join('');
}

/** @param {string} method @param {string} path @param {object} [body] @param {Record<string, string>} [headers] */
export function curl(method, path, body, headers = {}) {
  const more = Object.entries(headers).map(([name, value]) => ` -H ${quoted(`${name}: ${value}`)}`).join('');
  const data = body ? ` -H 'Content-Type: application/json' -d ${quoted(JSON.stringify(body))}` : '';
  return `curl -X ${method} -H "Authorization: Bearer $TOKEN"${more}${data} ${quoted(location.origin + ROOT + path)}`;
}

/**
 * What fields say, as the API wants it: a member that is a path, such as `quota.max_bytes`, is one of an object.
 * @param {import('../components/change.js').Field[]} fields @param {(field: import('../components/change.js').Field) => string} text
 */
export function membersOf(fields, text) {
  /** @type {Record<string, any>} */
  const members = {};
  for (const field of fields) {
    const given = text(field);
    if (!given) continue;
    const [outer, inner] = field.member.split('.');
    const value = field.kind === 'number' ? Number(given) : field.kind === 'check' ? true : field.kind === 'time' ? zonedTime(given)
      : field.kind === 'size' ? parseSize(given) : field.kind === 'grants' ? JSON.parse(given)
      : field.kind === 'list' ? given.split(',').map((one) => one.trim()).filter((one) => one) : given;
    if (inner) members[outer] = { ...members[outer], [inner]: value };
    else members[outer] = value;
  }
  return members;
}

/**
 * The choice of a job's priority. Normal is the API's default, so it is left out of the body.
 * @param {boolean} owned whether a tenant's owner acts, who can't choose high @param {string} [present]
 * @returns {import('../components/change.js').Field}
 */
export function priorityField(owned, present = 'normal') {
  const choices = [['low', 'Low: spares requests, takes longer'], ['', 'Normal'], ['high', 'High: never pauses for requests']];
  return {
    label: 'Priority',
    member: 'priority',
    value: present === 'normal' ? '' : present,
    choices: choices.filter(([value]) => value !== 'high' || !owned || present === 'high'),
  };
}

/** @param {Api['Job']} job @returns {import('../components/change.js').Action} */
export function priorityAction(job) {
  const path = `/admin/v1/jobs/${job.job_id}`;
  return {
    title: `Change the priority of job ${job.job_id}`,
    act: 'Change the priority',
    method: 'PATCH',
    path,
    effect: 'All nodes follow it within seconds. On a cluster without requests, a job runs at full speed at any priority.',
    body: { priority: 'normal' },
    fields: [priorityField(false, job.priority)],
    commands: ({ priority = 'normal' }) => ({ cli: `quorate job priority ${job.job_id} ${priority}`, curl: curl('PATCH', path, { priority }) }),
  };
}

/** @param {string} group @param {string} target */
export function transferCommands(group, target) {
  return {
    cli: `quorate cluster transfer ${group} --to ${target}`,
    curl: curl('POST', `/admin/v1/groups/${group}/leader:transfer`, { target }),
  };
}

/** @param {string} group @param {string} node */
export function snapshotCommands(group, node) {
  return {
    cli: `quorate snapshot create ${group} --node ${node}`,
    curl: curl('POST', `/admin/v1/groups/${group}/snapshots`, { node }),
  };
}

/** @param {string} group */
export function scrubCommands(group) {
  return {
    cli: `quorate cluster scrub ${group} --start`,
    curl: curl('POST', `/admin/v1/groups/${group}/scrubs`, {}),
  };
}

/**
 * A change of one node in a group.
 * @param {'add' | 'learner' | 'replace' | 'remove' | 'promote' | 'demote' | 'repair'} kind
 * @param {string} group @param {string} node @param {string} spare a replacement; empty: the best one
 * @returns {import('../components/change.js').Action}
 */
export function memberAction(kind, group, node, spare) {
  const members = `/admin/v1/groups/${encodeURIComponent(group)}/members`;
  const member = `${members}/${encodeURIComponent(node)}`;
  switch (kind) {
    case 'add':
    case 'learner': {
      const learner = kind === 'learner';
      return copyAction(`Add ${node} to ${group}`, 'POST', members, { node, learner }, `add ${group} ${node}${learner ? ' --learner' : ''}`);
    }
    case 'replace': {
      const cli = spare ? `replace ${node} ${spare} --group ${group}` : `drain ${node} --group ${group}`;
      const body = spare ? { with: spare } : {};
      return { ...copyAction(`Replace ${node} in ${group}`, 'POST', `${member}:replace`, body, cli), word: node };
    }
    case 'remove':
      return { ...action(`Remove ${node} from ${group}`, 'DELETE', member, undefined, `remove ${group} ${node}`), word: node };
    case 'repair':
      return { ...copyAction(`Repair the replica of ${group} on ${node}`, 'POST', `${member}:repair`, {}, `repair ${node} ${group}`), word: node };
    case 'promote':
      return action(`Promote ${node} to a voter of ${group}`, 'POST', `${member}:promote`, {}, `promote ${group} ${node}`);
    case 'demote':
      return action(`Demote ${node} to a learner of ${group}`, 'POST', `${member}:demote`, {}, `demote ${group} ${node}`);
  }
}

/** @returns {import('../components/change.js').Action} */
export function addGroupAction() {
  return action('Add a group', 'POST', '/admin/v1/groups', {}, 'add-group');
}

/** @returns {import('../components/change.js').Action} */
export function restartAction() {
  return plainAction('Restart nodes', 'One node after the other leads no groups until you have restarted it. The job names the one to restart now.',
    'POST', '/admin/v1/rolling-restarts', 'cluster roll', {
      body: {},
      fields: [{ label: 'Nodes in their order, such as n1, n2 (empty: all)', member: 'nodes', kind: 'list' }],
    });
}

/** @param {string} node @returns {import('../components/change.js').Action} */
export function drainAction(node) {
  return { ...copyAction(`Move the replicas of ${node}`, 'POST', `${nodePath(node)}:drain`, {}, `drain ${node}`), word: node };
}

/** @param {string} node @returns {import('../components/change.js').Action} */
export function removeNodeAction(node) {
  return {
    ...action(`Remove ${node} from the cluster`, 'DELETE', nodePath(node), undefined, `remove-node ${node}`),
    effect: 'It has no replicas. The other nodes reject it from then on.',
    word: node,
  };
}

/** @param {string} node @param {boolean} maintenance @returns {import('../components/change.js').Action} */
export function maintenanceAction(node, maintenance) {
  const title = `${maintenance ? 'Begin' : 'End'} the maintenance of ${node}`;
  return {
    ...action(title, 'PATCH', nodePath(node), { maintenance }, `maintenance ${node}${maintenance ? '' : ' --end'}`),
    effect: maintenance
      ? 'It hands its leaderships over, and gets none as long as other nodes can lead.'
      : 'It may lead groups again.',
  };
}

/** @param {string} job @returns {import('../components/change.js').Action} */
export function cancelAction(job) {
  return {
    title: `Cancel job ${job}`,
    act: `Cancel job ${job}`,
    method: 'POST',
    path: `/admin/v1/jobs/${job}:cancel`,
    body: {},
    effect: 'Groups get their former members again, and the new tenant of a restore is deleted. Keys that a restore in place or a revert has written stay, and so do shards that have moved.',
    commands: { cli: `quorate job cancel ${job}`, curl: curl('POST', `/admin/v1/jobs/${job}:cancel`) },
  };
}

/** @param {string} [tenant] the only one that it can be @returns {import('../components/change.js').Action} */
export function backUpAction(tenant) {
  const path = '/admin/v1/backups?tenant=';
  return {
    title: `Back up ${tenant ?? 'a tenant'}`,
    act: 'Back up',
    method: 'POST',
    path: path + encodeURIComponent(tenant ?? ''),
    effect: `The tenant is served meanwhile. The backup is listed once it is complete.${
      tenant ? '' : ' The tenant system stands for the whole cluster.'}`,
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
 * @returns {import('../components/change.js').Action}
 */
export function scheduleAction(owned, tenant, present) {
  const path = '/admin/v1/backup-schedules/';
  /** @type {Record<string, string>} */
  const headers = present ? ifMatch(present.etag) : { 'If-None-Match': '*' };
  /** @param {string} label @param {'keep' | 'keep_days' | 'keep_weeks' | 'keep_months'} member @param {string} hint @returns {import('../components/change.js').Field} */
  const kept = (label, member, hint) => ({ label, member, value: String(present?.[member] || ''), hint, kind: 'number' });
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
      { label: 'Minute, hour, day of month, month, day of week', member: 'cron', value: present?.cron ?? '0 3 * * *', required: true },
      { label: 'Time zone', member: 'time_zone', value: present?.time_zone, hint: 'UTC' },
      kept('Backups to keep', 'keep', 'Default: 7'),
      kept('Also keep one a day, for this many days', 'keep_days', '0'),
      kept('Also keep one a week, for this many weeks', 'keep_weeks', '0'),
      kept('Also keep one a month, for this many months', 'keep_months', '0'),
      ...(owned ? [] : [{ label: 'Also keep all that are younger than', member: 'keep_within', value: present?.keep_within ?? '', hint: 'Such as 30d' }]),
      { label: 'Test-restore each backup of a tenant', member: 'trial', kind: 'check', value: present?.trial ? 'true' : '' },
      priorityField(owned, present?.priority),
    ],
    commands: (members) => {
      // The command keeps the rules that it does not name.
      const defaults = present ? { time_zone: 'UTC', keep: 7, keep_days: 0, keep_weeks: 0, keep_months: 0, ...(owned ? {} : { keep_within: '0d' }), priority: 'normal' } : {};
      const rules = Object.entries({ ...defaults, ...members }).filter(([name]) => name !== 'trial').map(([name, value]) => [name.replace('_', '-'), String(value)]);
      return {
        cli: `quorate backup schedule ${tenant ?? 'TENANT'}${options(Object.fromEntries(rules))} --${members.trial ? '' : 'no-'}try`,
        curl: curl('PUT', path + (tenant ?? 'TENANT'), { ...within, ...members }, headers),
      };
    },
  };
}

/** @param {string} tenant @returns {import('../components/change.js').Action} */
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
 * @returns {import('../components/change.js').Action}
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
        preview: { path: `${path}:plan-restore`, body: ({ priority: _, ...members }) => (of !== 'system' || members.source ? members : null) },
        effect: owned
          ? 'A new tenant gets the keys, with you as its owner. Your tenant stays as it is: compare the two, and copy over what you miss. The new one is deleted after a week.'
          : 'The new tenant is suspended until it has all keys. It has no users: create one afterwards.',
        ...(owned ? {} : { input: { label: 'New tenant', member: 'into' } }),
        fields: [
          ...(of === 'system' ? [{ label: 'Tenant in the backup', member: 'source', value: 'default' }] : []),
          { label: 'As of (a later moment, if changes are archived)', member: 'at', kind: 'time', hint: `${timeHint()}, or latest` },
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
          body: ({ priority: _, ...members }, typed) => (of !== 'system' || typed ? { ...members, target: of === 'system' ? typed : of } : null),
        },
        effect: 'The present keys are backed up first, so that this can be undone. Then keys that differ are written, and those that the backup lacks are deleted, while the tenant is served.',
        ...(of === 'system' ? { input: { label: 'Tenant whose keys are replaced', member: 'target' } } : { word: of }),
        fields: [
          { label: 'As of (a later moment, if changes are archived)', member: 'at', kind: 'time', hint: `${timeHint()}, or latest` },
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
 * An action whose effect is said in words.
 * @param {string} title @param {string} effect @param {string} method @param {string} path
 * @param {string} cli what does the same, after `quorate`
 * @param {Partial<import('../components/change.js').Action>} [more]
 * @returns {import('../components/change.js').Action}
 */
export function plainAction(title, effect, method, path, cli, more = {}) {
  // Fields that must be filled in stand there by their names.
  const example = membersOf(more.fields ?? [], (field) => field.value ?? (field.required ? field.member.toUpperCase() : ''));
  const body = more.body && { ...more.body, ...(more.shape ?? ((all) => all))(example, '') };
  return { title, act: title, effect, method, path, commands: { cli: `quorate ${cli}`, curl: curl(method, path, body, more.headers) }, ...more };
}

/** @param {string} node */
function nodePath(node) {
  return `/admin/v1/nodes/${encodeURIComponent(node)}`;
}

/** @param {string} title @param {string} method @param {string} path @param {object | undefined} body @param {string} cli */
function action(title, method, path, body, cli) {
  return { title, act: title, method, path, body, commands: { cli: `quorate cluster ${cli}`, curl: curl(method, path, body) } };
}

/**
 * A membership change that copies replicas, and so has a priority.
 * @param {string} title @param {string} method @param {string} path @param {object} body @param {string} cli
 * @returns {import('../components/change.js').Action}
 */
function copyAction(title, method, path, body, cli) {
  return {
    ...action(title, method, path, body, cli),
    fields: [priorityField(false)],
    commands: (members) => ({ cli: `quorate cluster ${cli}${options(members)}`, curl: curl(method, path, { ...body, ...members }) }),
  };
}

/**
 * A restore into a new tenant, for which the cluster chooses the backup.
 * @param {string} tenant @param {string} range the times that can be restored, in words @param {boolean} owned
 * @returns {import('../components/change.js').Action}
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
