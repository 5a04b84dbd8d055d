// @ts-check
// The tenants, the busiest first, with what they store and may store.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { options, quoted } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { bytes, count, dateTime } from '../components/format.js';
import { Page } from '../components/page.js';
import { filterField, meter, table } from '../components/parts.js';
import { tenantState } from './usage.js';

/** @typedef {Api['Tenant']} Tenant */

const REFRESH_MS = 5_000;

class Tenants extends Page {
  static properties = {
    ...Page.properties,
    tenants: { state: true },
    activity: { state: true },
    filter: { state: true },
  };

  constructor() {
    super();
    /** @type {Tenant[] | null} */
    this.tenants = null;
    /** @type {Map<string, Api['TenantActivity']>} */
    this.activity = new Map();
    this.filter = '';
    this.refreshMs = REFRESH_MS;
  }

  connectedCallback() {
    super.connectedCallback();
    this.load();
  }

  async load() {
    await this.attempt(async () => {
      this.tenants = (await request('GET', '/admin/v1/tenants')).items;
      const activity = (await request('GET', '/admin/v1/tenant-activity')).items;
      this.activity = new Map(activity.map((one) => [one.name, one]));
    });
  }

  create() {
    this.open(
      plainAction(
        'Create a tenant',
        'It can be used within about a second.',
        'POST',
        '/admin/v1/tenants',
        ({ name = 'NAME', owner, quota, etcd }) =>
          `tenant create ${quoted(name)}${options({ owner: owner?.username, password_file: owner?.password && 'FILE', ...quota, shards: etcd && 1 })}`,
        {
          done: (tenant) => `Tenant ${tenant.name} created`,
          body: {},
          fields: [
            { label: 'Name', member: 'name', hint: '1 to 63 of a-z, 0-9 and -', required: true },
            { label: 'First user (an owner)', member: 'owner.username' },
            { label: 'Password of that user', member: 'owner.password', kind: 'password' },
            { label: 'Storage quota', member: 'quota.max_bytes', hint: 'Such as 10 GiB; empty for none', kind: 'size' },
            { label: "One shard, for etcd's API", member: 'etcd', kind: 'check' },
          ],
          shape: ({ etcd, ...members }) => (etcd ? { ...members, shards: 1 } : members),
        },
      ),
    );
  }

  render() {
    const order = new Map([...this.activity.keys()].map((name, index) => [name, index]));
    const at = (/** @type {Tenant} */ tenant) => order.get(tenant.name) ?? order.size;
    const tenants = this.tenants?.filter(({ name }) => name.includes(this.filter)).sort((a, b) => at(a) - at(b));
    return html`<div class="section-head">
        <h1 id="tenants">Tenants</h1>
        ${
          this.session.mayAdminister()
            ? html`<button class="primary" @click=${() => this.create()}>Create a tenant…</button>`
            : nothing
        }
      </div>
      ${this.notices()} ${filterField('Filter by name', (text) => (this.filter = text))}
      ${tenants ? this.list(tenants) : this.loading('Loading the tenants')} ${this.dialog()}`;
  }

  /** @param {Tenant[]} tenants */
  list(tenants) {
    const active = (/** @type {Tenant} */ tenant) => this.activity.get(tenant.name);
    const settled = (/** @type {Tenant} */ tenant) => (active(tenant)?.settled ? active(tenant) : undefined);
    return table(
      'tenants',
      [
        ['Tenant', (tenant) => html`<a href="${ROOT}/ui/tenants/${tenant.name}">${tenant.name}</a>`],
        ['State', (tenant) => tenantState(tenant, settled(tenant)?.quota_state)],
        ['Requests/s', (tenant) => meter(active(tenant)?.requests_per_second, null, count), 'num'],
        ['Keys', (tenant) => meter(settled(tenant)?.keys, tenant.quota?.max_keys, count), 'num'],
        ['Size', (tenant) => meter(settled(tenant)?.bytes, tenant.quota?.max_bytes, bytes), 'num'],
        ['Shards', (tenant) => tenant.shards || '–', 'num'],
        ['Created', (tenant) => dateTime(tenant.created_at).split(' ')[0]],
      ],
      tenants,
      { isDim: (tenant) => tenant.state !== 'active' },
    );
  }
}

customElements.define('q-tenants', Tenants);
