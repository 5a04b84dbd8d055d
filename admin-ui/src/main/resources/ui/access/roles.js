// @ts-check
// The choice of roles in a dialog.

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
