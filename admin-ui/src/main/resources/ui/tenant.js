// @ts-check
// One tenant as staff see it: what it stores and does, what it may, and who is in it.

import { html, nothing } from './vendor/lit/index.js';
import { request } from './api.js';
import { plainAction } from './commands.js';
import { bytes, count, dateTime } from './format.js';
import { Page } from './page.js';
import { badge, crumbs, face, meter, skeleton } from './parts.js';
import './access.js';

/**
 * @typedef {import('./tenants.js').Tenant} Tenant
 * @typedef {{requests_per_second: number, bytes_per_second: number, connections: number, watches: number}} Traffic
 * @typedef {{bytes: number, since: string | null}} RetainedHistory
 */

const REFRESH_MS = 2_000;

class TenantPage extends Page {
  static properties = { ...Page.properties, name: { attribute: false }, tenant: { state: true }, usage: { state: true }, traffic: { state: true } };

  constructor() {
    super();
    this.name = '';
    /** @type {Tenant | null} */
    this.tenant = null;
    /** @type {(import('./tenants.js').Activity & {history?: RetainedHistory | null}) | null} */
    this.usage = null;
    /** @type {Traffic | null} */
    this.traffic = null;
    this.refreshMs = REFRESH_MS;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (!changed.has('name')) return;
    this.tenant = null;
    this.usage = null;
    this.traffic = null;
    this.action = null;
    this.load();
  }

  path(suffix = '') {
    return `/admin/v1/tenants/${encodeURIComponent(this.name)}${suffix}`;
  }

  async load() {
    const { name } = this;
    await this.attempt(async () => {
      const [tenant, usage, traffic] = await Promise.all(['', '/usage', '/traffic'].map((suffix) => request('GET', this.path(suffix))));
      if (name === this.name) Object.assign(this, { tenant, usage: usage.complete ? usage : null, traffic });
    });
  }

  /** @param {Tenant} tenant */
  limit(tenant) {
    const { quota, rates } = tenant;
    const text = (/** @type {number | null | undefined} */ number) => (number ? String(number) : '');
    this.open(plainAction(`Limits of ${tenant.name}`, 'They apply within about a second. What is left empty has no limit of its own.', 'PATCH', this.path(),
      `quota set ${tenant.name} --max-bytes BYTES`, {
        body: {},
        act: 'Set the limits',
        fields: [
          { label: 'Bytes', member: 'quota.max_bytes', value: text(quota?.max_bytes), kind: 'number' },
          { label: 'Keys', member: 'quota.max_keys', value: text(quota?.max_keys), kind: 'number' },
          { label: 'Requests a second', member: 'rates.requests_per_second', value: text(rates?.requests_per_second), kind: 'number' },
          { label: 'Bytes a second', member: 'rates.bytes_per_second', value: text(rates?.bytes_per_second), kind: 'number' },
        ],
        // An empty limit is taken away; those that are not shown stay.
        shape: (members) => ({
          quota: members.quota ? { ...members.quota, warn_percent: quota?.warn_percent ?? null } : null,
          rates: { requests_per_second: null, bytes_per_second: null, ...members.rates },
        }),
      }));
  }

  /** @param {Tenant} tenant */
  askToDelete(tenant) {
    this.open({
      ...plainAction(`Delete ${tenant.name}`, 'Nobody can read or write its keys from now on. For seven days it can be restored, then all is gone.', 'DELETE',
        `${this.path()}?confirm=${encodeURIComponent(tenant.name)}`, `tenant delete ${tenant.name}`),
      word: tenant.name,
    });
  }

  /** @param {Tenant} tenant */
  actions(tenant) {
    const simple = (/** @type {string} */ words, /** @type {string} */ effect, /** @type {string} */ verb) => html`<button @click=${() =>
      this.open(plainAction(`${words} ${tenant.name}`, effect, 'POST', this.path(`:${verb}`), `tenant ${verb} ${tenant.name}`, { body: {} }))}>${words}…</button>`;
    return html`<div class="maker">
      ${tenant.state === 'active' ? html`<a class="button" href="/ui/keys?tenant=${tenant.name}">Browse keys</a>` : nothing}
      <button @click=${() => this.limit(tenant)}>Set limits…</button>
      ${tenant.state === 'deleted' ? simple('Undelete', 'Its users can sign in again.', 'undelete')
        : tenant.state === 'suspended' ? simple('Resume', 'It is served again.', 'resume')
        : simple('Suspend', 'Its data stays, and nobody can read or write it.', 'suspend')}
      ${tenant.state === 'deleted' ? nothing : html`<button @click=${() => this.askToDelete(tenant)}>Delete…</button>`}
    </div>`;
  }

  render() {
    const { tenant } = this;
    const above = crumbs([['/ui/tenants', 'Tenants']], this.name);
    if (!tenant) {
      if (this.problem?.status !== 404) return html`${above}<h1>${this.name}</h1>${this.notices()}${this.problem ? nothing : skeleton('Loading the tenant')}`;
      return face(`There is no tenant ${this.name}`, 'The catalog does not know it.', { action: html`<a class="button" href="/ui/tenants">Go to the tenants</a>` });
    }
    return html`${above}
      <div class="title"><h1>${tenant.name}</h1>${badge(tenant.state)}</div>
      ${this.notices()}
      ${tenant.shards > 0 ? html`${this.figures(tenant)}
        ${this.session.mayAdminister() ? this.actions(tenant) : nothing}` : html`<p>The tenant of the cluster's staff. It has no keys.</p>`}
      ${this.session.has(['admin']) ? html`<q-access .session=${this.session} .tenant=${tenant.name}></q-access>` : nothing}
      ${this.dialog()}`;
  }

  /** @param {Tenant} tenant */
  figures(tenant) {
    const { usage, traffic } = this;
    const known = (/** @type {number | undefined} */ number, format = count) => (number === undefined ? '–' : format(number));
    /** @type {[string, unknown][]} */
    const pairs = [
      ['Keys', meter(usage?.keys ?? 0, tenant.quota?.max_keys, known(usage?.keys))],
      ['Data', meter(usage?.bytes ?? 0, tenant.quota?.max_bytes, known(usage?.bytes, bytes))],
      ['Requests a second', known(traffic?.requests_per_second)],
      ['Connections', known(traffic?.connections)],
      ['Watches', known(traffic?.watches)],
      ['Shards', count(tenant.shards)],
      ['Groups', tenant.groups.map((group, index) => html`${index > 0 ? ', ' : nothing}<a href="/ui/groups/${group}">${group}</a>`)],
      ['History window', tenant.history_window ?? "the cluster's"],
      ['History kept', html`${known(usage?.history?.bytes, bytes)}${usage?.history?.since
        ? html`<small class="sub">back to ${dateTime(usage.history.since)}</small>` : nothing}`],
      [tenant.removed_at ? 'Gone at' : 'Created', dateTime(tenant.removed_at ?? tenant.created_at)],
    ];
    return html`<dl class="figures facts">${pairs.map(([term, value]) => html`<div><dt>${term}</dt><dd>${value}</dd></div>`)}</dl>`;
  }
}

customElements.define('q-tenant', TenantPage);
