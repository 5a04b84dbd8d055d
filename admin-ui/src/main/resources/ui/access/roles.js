// @ts-check
// Roles in a dialog: the choice among them, and their grants as options of the CLI.

import { options, quoted } from '../api/commands.js';
import { grantText } from '../api/rights.js';

const TENANT_ROLES = [
  ['owner', 'all keys, users and backups'],
  ['writer', 'read and write all keys'],
  ['reader', 'read all keys'],
  ['backup', 'create and test backups'],
];
const STAFF_ROLES = [
  ['admin', 'everything'],
  ['operator', 'nodes, groups and backups'],
  ['viewer', 'view the cluster'],
  ['backup', 'create and test backups'],
];

const MAX_CHECKBOXES = 50;

/**
 * @param {string} tenant @param {Api['RoleDefinition'][]} custom the tenant's own roles @param {string[]} [chosen]
 * @returns {import('../components/change.js').Field}
 */
export function rolesField(tenant, custom, chosen = []) {
  if (custom.length > MAX_CHECKBOXES) {
    const hint = `Names, separated by commas: ${TENANT_ROLES.map(([name]) => name).join(', ')}, or the tenant's own roles.`;
    return { label: 'Roles', member: 'roles', kind: 'list', value: chosen.join(), hint };
  }
  const choices = custom.map((role) => [role.name, role.grants.map((grant) => grantText(grant)).join('; ')]);
  return {
    label: 'Roles',
    member: 'roles',
    kind: 'list',
    value: chosen.join(),
    choices: tenant === 'system' ? STAFF_ROLES : [...TENANT_ROLES, ...choices],
  };
}

/**
 * A command that ends with the grants of a role; empty if the CLI has no option for one, such as a binary prefix.
 * @param {string} command @param {Api['KeyGrant'][]} [grants]
 */
export function withGrants(command, grants = []) {
  const all = grants.flatMap(({ verbs, prefix, start = '', end = '' }) =>
    verbs.map((verb) => {
      if (typeof prefix === 'string') return options(prefix ? { [verb]: prefix } : { [`${verb}_all`]: true });
      if (prefix || typeof start !== 'string' || typeof end !== 'string') return '';
      if (start && end) return ` --${verb}-range ${quoted(start)} ${quoted(end)}`;
      return options(start ? { [`${verb}_from`]: start } : { [`${verb}_below`]: end });
    }),
  );
  return all.includes('') ? '' : command + all.join('');
}
