// @ts-check
// What this cluster's backups cover, by the rules of `quorate status`.

/**
 * Leaves out the backups of groups, which have only parts of tenants, and those of uploads and of earlier clusters.
 * @param {Api['Backup'][]} backups @param {string} clusterId
 */
const whole = (backups, clusterId) =>
  backups.filter((one) => !one.group && !one.upload && one.cluster_id === clusterId);

/** @param {Api['Backup'][]} backups newest first @param {string} clusterId */
export function lastOfCluster(backups, clusterId) {
  return whole(backups, clusterId).find((one) => one.tenant === 'system');
}

/**
 * The names of the tenants whose keys are in no backup, neither in their own nor in one of the cluster.
 * @param {Api['Tenant'][]} tenants @param {Api['Backup'][]} backups @param {string} clusterId
 */
export function withoutBackup(tenants, backups, clusterId) {
  const saved = new Set(whole(backups, clusterId).flatMap((one) => one.tenants.map(({ tenant_id: id }) => id)));
  // A tenant that expires is a restored copy.
  return tenants
    .filter((one) => one.name !== 'system' && one.state !== 'deleted' && !one.expires_at && !saved.has(one.tenant_id))
    .map(({ name }) => name);
}
