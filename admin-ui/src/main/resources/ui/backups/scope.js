// @ts-check
// What a backup or a schedule covers, as one string: a tenant's name, `system` for the whole cluster, or `group/ID`.

const GROUP = 'group/';

/** @param {string} group */
export const groupScope = (group) => GROUP + group;

/** The id of the scope's group; empty for any other scope. @param {string} scope */
export const groupOf = (scope) => (scope.startsWith(GROUP) ? scope.slice(GROUP.length) : '');

/** @param {{tenant: string | null, group?: string | null}} covering a backup, a schedule or a restore's job */
export const scopeOf = ({ tenant, group }) => (group ? groupScope(group) : (tenant ?? 'system'));

/** @param {string} scope */
export const isTenant = (scope) => scope !== 'system' && !groupOf(scope);

/** @param {string} scope */
export function scopeName(scope) {
  if (isTenant(scope)) return scope;
  return scope === 'system' ? 'Whole cluster' : `Group ${groupOf(scope)}`;
}

/** @param {string} scope */
export function inSentence(scope) {
  if (isTenant(scope)) return scope;
  return scope === 'system' ? 'the whole cluster' : `group ${groupOf(scope)}`;
}

/**
 * A choice that lists the cluster first, then tenants, and then groups.
 * @param {string} label @param {string} member @param {string[]} scopes
 * @returns {import('../components/change.js').Field}
 */
export function scopeField(label, member, scopes) {
  const sorted = [
    ...scopes.filter((scope) => scope === 'system'),
    ...scopes.filter(isTenant).sort(),
    ...scopes.filter(groupOf),
  ];
  return { label, member, choices: sorted.map((scope) => [scope, scopeName(scope)]) };
}
