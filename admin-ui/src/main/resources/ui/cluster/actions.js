// @ts-check
// The actions on nodes, groups and jobs.

import { curl, options } from '../api/commands.js';
import { plainAction, priorityField } from '../components/actions.js';
import { list, plural } from '../components/format.js';
import { lastBackup } from './last-backup.js';

/** @typedef {import('../components/change.js').Action} Action */

/** @param {Api['Job']} job @returns {Action} */
export function priorityAction(job) {
  const path = `/admin/v1/jobs/${job.job_id}`;
  return {
    title: `Change the priority of job ${job.job_id}`,
    act: 'Change the priority',
    done: `Job ${job.job_id} finished`,
    method: 'PATCH',
    path,
    effect:
      'The change takes effect within seconds. On a cluster without requests, a job runs at full speed at any priority.',
    fields: [priorityField(false, job.priority)],
    sendsChanges: true,
    shape: ({ priority = job.priority }) => ({ priority: priority ?? 'normal' }),
    cli: ({ priority = job.priority }) => `job priority ${job.job_id} ${priority ?? 'normal'}`,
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

/** @param {string} group @param {string[]} nodes @param {boolean} learner @returns {Action} */
export function addMembersAction(group, nodes, learner) {
  const [node, ...more] = nodes;
  return copyAction(
    `Add ${list(nodes)} to ${group}`,
    `${list(nodes)} added to ${group}`,
    'POST',
    membersPath(group),
    { node, learner, ...(more.length > 0 ? { more_nodes: more } : {}) },
    `add ${group} ${nodes.join(' ')}${learner ? ' --learner' : ''}`,
  );
}

/** @param {number} voters @returns {Action} */
export function votersAction(voters) {
  return {
    ...copyAction(
      `Give each group ${plural(voters, 'voter')}`,
      `Each group has ${plural(voters, 'voter')}`,
      'POST',
      '/admin/v1/cluster:set-voters',
      { voters },
      `voters ${voters}`,
    ),
    word: String(voters),
    planNote: (groups) =>
      groups.some(({ voters_before: before = [] }) => before.length > voters) ? lastBackup() : null,
  };
}

/**
 * A change of one node in a group.
 * @param {'replace' | 'remove' | 'promote' | 'demote' | 'repair'} kind
 * @param {string} group @param {string} node @param {string} spare a replacement; empty: the best one
 * @returns {Action}
 */
export function memberAction(kind, group, node, spare) {
  const member = `${membersPath(group)}/${encodeURIComponent(node)}`;
  switch (kind) {
    case 'replace': {
      const cli = spare ? `replace ${node} ${spare} --group ${group}` : `drain ${node} --group ${group}`;
      const body = spare ? { with: spare } : {};
      return {
        ...copyAction(
          `Replace ${node} in ${group}`,
          `${node} replaced in ${group}`,
          'POST',
          `${member}:replace`,
          body,
          cli,
        ),
        word: node,
        planNote: lastBackup,
      };
    }
    case 'remove':
      return {
        ...action(
          `Remove ${node} from ${group}`,
          `${node} removed from ${group}`,
          'DELETE',
          member,
          undefined,
          `remove ${group} ${node}`,
        ),
        word: node,
        planNote: lastBackup,
      };
    case 'repair':
      return {
        ...copyAction(
          `Repair the replica of ${group} on ${node}`,
          `Replica of ${group} on ${node} repaired`,
          'POST',
          `${member}:repair`,
          {},
          `repair ${node} ${group}`,
        ),
        word: node,
      };
    case 'promote':
      return action(
        `Promote ${node} to a voter of ${group}`,
        `${node} is now a voter of ${group}`,
        'POST',
        `${member}:promote`,
        {},
        `promote ${group} ${node}`,
      );
    case 'demote':
      return action(
        `Demote ${node} to a learner of ${group}`,
        `${node} is now a learner of ${group}`,
        'POST',
        `${member}:demote`,
        {},
        `demote ${group} ${node}`,
      );
  }
}

/** @returns {Action} */
export function addGroupAction() {
  return action('Add a group', 'Group added', 'POST', '/admin/v1/groups', {}, 'add-group');
}

/** @param {Api['Node'][]} nodes @returns {Action} */
export function restartAction(nodes) {
  return plainAction(
    'Restart nodes',
    'A rolling restart moves the leaders off one node at a time, and waits until you have restarted that node. Jobs shows which node is next.',
    'POST',
    '/admin/v1/rolling-restarts',
    ({ nodes = [] }) => ['cluster roll', ...nodes].join(' '),
    {
      done: 'Rolling restart finished',
      body: {},
      fields: [
        {
          label: 'Nodes (select none to restart all)',
          member: 'nodes',
          kind: 'list',
          choices: nodes.map(({ node_id: id, zone, version }) => [
            id,
            [zone, version].filter((part) => part).join(', '),
          ]),
        },
      ],
    },
  );
}

/** @param {string} node @returns {Action} */
export function drainAction(node) {
  return {
    ...copyAction(
      `Move the replicas of ${node}`,
      `Replicas of ${node} moved`,
      'POST',
      `${nodePath(node)}:drain`,
      {},
      `drain ${node}`,
    ),
    word: node,
    planNote: lastBackup,
  };
}

/** @param {string} node @returns {Action} */
export function rejoinAction(node) {
  return {
    ...copyAction(
      `Rejoin ${node} with its new disk`,
      `${node} has rejoined`,
      'POST',
      `${nodePath(node)}:rejoin`,
      {},
      `rejoin ${node}`,
    ),
    word: node,
  };
}

/** @param {string} node @returns {Action} */
export function endDrainAction(node) {
  return {
    ...action(
      `Use ${node} again`,
      `${node} is no longer drained`,
      'PATCH',
      nodePath(node),
      { maintenance: false },
      `maintenance ${node} --end`,
    ),
    effect: 'The autopilot may give it replicas again.',
  };
}

/** @param {string} group @returns {Action} */
export function truncateLogAction(group) {
  return plainAction(
    `Truncate the Raft logs of ${group}`,
    'One after the other, its members create a snapshot, and drop the log entries that it has. Tenants can still undo their changes.',
    'POST',
    `/admin/v1/groups/${group}/log:truncate`,
    `snapshot truncate-log ${group}`,
    {
      act: 'Truncate the logs',
      body: {},
      done: (/** @type {Api['TruncatedLogs']} */ { items, skipped }) =>
        `Logs truncated on ${list(items.map((log) => log.node_id))}${skipped.length > 0 ? `, but not on ${list(skipped)}` : ''}`,
    },
  );
}

/** @param {string} node @returns {Action} */
export function removeNodeAction(node) {
  return {
    ...action(
      `Remove ${node} from the cluster`,
      `${node} removed from the cluster`,
      'DELETE',
      nodePath(node),
      undefined,
      `remove-node ${node}`,
    ),
    effect:
      'It has no replicas. The other nodes reject it from then on. If init or join has set up its machine, the gateway there stops serving too.',
    word: node,
  };
}

/** @param {string} node @param {boolean} maintenance @returns {Action} */
export function maintenanceAction(node, maintenance) {
  const title = `${maintenance ? 'Begin' : 'End'} the maintenance of ${node}`;
  return {
    ...action(
      title,
      `${node} is ${maintenance ? 'in' : 'out of'} maintenance`,
      'PATCH',
      nodePath(node),
      { maintenance },
      `maintenance ${node}${maintenance ? '' : ' --end'}`,
    ),
    effect: maintenance
      ? 'Its leaders move to other nodes, and the autopilot does not replace it while it is down.'
      : 'It may lead groups again.',
  };
}

/** @param {string} job @returns {Action} */
export function cancelAction(job) {
  return {
    title: `Cancel job ${job}`,
    act: `Cancel job ${job}`,
    done: `Job ${job} finished before it could be cancelled`,
    method: 'POST',
    path: `/admin/v1/jobs/${job}:cancel`,
    body: {},
    effect:
      'Groups get their former members again, and the new tenant of a restore is deleted. A restore in place or a revert is rolled back, unless it is online or of a group. Shards that have moved stay too.',
    cli: `job cancel ${job}`,
  };
}

/** @param {string} group */
function membersPath(group) {
  return `/admin/v1/groups/${encodeURIComponent(group)}/members`;
}

/** @param {string} node */
function nodePath(node) {
  return `/admin/v1/nodes/${encodeURIComponent(node)}`;
}

/**
 * @param {string} title
 * @param {string} done
 * @param {string} method
 * @param {string} path
 * @param {object | undefined} body
 * @param {string} cli
 */
function action(title, done, method, path, body, cli) {
  return { title, act: title, done, method, path, body, cli: `cluster ${cli}` };
}

/**
 * A membership change that copies replicas, and so has a priority.
 * @param {string} title @param {string} done @param {string} method @param {string} path @param {object} body
 * @param {string} cli
 * @returns {Action}
 */
function copyAction(title, done, method, path, body, cli) {
  return {
    ...action(title, done, method, path, body, cli),
    fields: [priorityField(false)],
    cli: (members) => `cluster ${cli}${options(members)}`,
  };
}
