// @ts-check
// A tenant's usage beside its limits, for its home page and for staff.

import { html, nothing } from '../vendor/lit/index.js';
import { request } from '../api/api.js';
import { TENANT } from '../charts/kinds.js';
import { bytes, count, dateTime } from '../components/format.js';
import { badge, meter, tiles } from '../components/parts.js';
import { workSection } from './work.js';
import '../charts/charts.js';

/**
 * @typedef {Api['Tenant']} Tenant
 * @typedef {{tenant: Tenant, usage: Api['TenantUsage'] | null, traffic: Api['TenantTraffic'],
 *   work: Api['WorkShare'][]}} Report the usage is null until all groups have reported
 */

/** @param {string} name @returns {Promise<Report>} */
export async function readReport(name) {
  const path = /** @type {const} */ (`/admin/v1/tenants/${encodeURIComponent(name)}`);
  const [tenant, usage, traffic] = await Promise.all([
    request('GET', path),
    request('GET', `${path}/usage`),
    request('GET', `${path}/traffic`),
  ]);
  return { tenant, usage: usage.complete ? usage : null, traffic, work: usage.work };
}

/** @param {Tenant} tenant @param {string} [quotaState] */
export function tenantState(tenant, quotaState) {
  const isUnknown = tenant.state === 'active' && tenant.quota && !quotaState;
  return html`${badge(tenant.state === 'active' && quotaState && quotaState !== 'ok' ? quotaState : tenant.state)}${
    isUnknown ? html`<small class="sub">Usage unknown</small>` : nothing
  }${
    tenant.expires_at && tenant.state !== 'deleted'
      ? html`<small class="sub">Restored copy, expires ${dateTime(tenant.expires_at)}</small>`
      : nothing
  }`;
}

/** @param {Report} report @param {import('../api/session.js').Session} session */
export function usageSections({ tenant, usage, traffic, work }, session) {
  const { quota, rates } = tenant;
  const { requests, latency, size, keys } = TENANT;
  /** @type {typeof meter} */
  const limited = (used, most, format) =>
    html`${meter(used, most, format)}${most ? nothing : html`<small class="sub">no quota</small>`}`;
  const kept = usage?.kept_bytes
    ? html`<small class="sub">${bytes(usage.kept_bytes)} in kept versions</small>`
    : nothing;
  const since = usage?.history?.since;
  return html`<section aria-label="Current usage">
      ${tiles([
        ['Keys', limited(usage?.keys, quota?.max_keys, count)],
        ['Size of keys and values', html`${limited(usage?.bytes, quota?.max_bytes, bytes)}${kept}`],
        [
          'History kept',
          html`${meter(usage?.history?.bytes, null, bytes)}${
            since ? html`<small class="sub">back to ${dateTime(since)}</small>` : nothing
          }`,
        ],
      ])}
      ${tiles([
        ['Requests a second', meter(traffic.requests_per_second, rates?.requests_per_second, count)],
        ['Data a second', meter(traffic.bytes_per_second, rates?.bytes_per_second, bytes)],
        ['Connections', meter(traffic.connections, rates?.connections, count)],
        ['Watches', meter(traffic.watches, rates?.watches, count)],
      ])}
    </section>
    <q-charts
      .session=${session}
      .heading=${'Traffic and usage'}
      .path=${`/admin/v1/tenants/${encodeURIComponent(tenant.name)}/metrics`}
      .kinds=${[requests, latency, size, keys]}
    ></q-charts
    >${workSection(work, session.user?.tenant === 'system')}`;
}
