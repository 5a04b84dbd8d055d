// @ts-check
// The overview's tile with the age of the cluster's last backup, and the tenants that have none.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { asApiError, request } from '../api/api.js';
import { lastOfCluster, withoutBackup } from '../backups/coverage.js';
import { count, duration, list } from '../components/format.js';

const NAMED = 3;

/** Reads the tile's value. A failure shows in the tile, and not in the rest of the page. @param {string} clusterId */
export async function backupTile(clusterId) {
  try {
    const [backups, tenants] = await Promise.all([
      request('GET', '/admin/v1/backups'),
      request('GET', '/admin/v1/tenants'),
    ]);
    const last = lastOfCluster(backups.items, clusterId);
    const names = withoutBackup(tenants.items, backups.items, clusterId);
    const more = names.length > NAMED ? [`${count(names.length - NAMED)} more`] : [];
    const age = last && duration(Math.max(0, Date.now() - Date.parse(last.created_at)));
    return html`<a href="${ROOT}/ui/backups">${age ? `${age} ago` : 'None'}</a>${
        names.length > 0
          ? html`<small class="sub">No backup of ${list([...names.slice(0, NAMED), ...more])}</small>`
          : nothing
      }`;
  } catch (failure) {
    const { code, message } = asApiError(failure);
    return code === 'backup_store_missing'
      ? html`None<small class="sub">No backup store</small>`
      : html`<span title=${message}>Unknown</span><small class="sub">${code}</small>`;
  }
}
