// @ts-check
// One tenant as staff see it: tabs for its usage, placement, backups, kept versions and users.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { ifMatchKnown, request } from '../api/api.js';
import { options } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { bytes, count, dateTime, duration, exactSize } from '../components/format.js';
import { Page } from '../components/page.js';
import { crumbs, face, tiles } from '../components/parts.js';
import { readReport, tenantState, usageSections } from './usage.js';
import '../access/access.js';
import '../backups/scoped.js';
import '../cluster/moves.js';
import '../keys/version-rules.js';

/** @typedef {Api['Tenant']} Tenant */

const REFRESH_MS = 2_000;

/** @param {Tenant} tenant @returns {[words: string, effect: string, verb: string]} */
function nextState({ state }) {
  if (state === 'deleted') return ['Undelete', 'Its users can sign in again.', 'undelete'];
  if (state === 'suspended') return ['Resume', 'It is served again.', 'resume'];
  return ['Suspend', 'Its data stays, and nobody can read or write it.', 'suspend'];
}

class TenantPage extends Page {
  static properties = {
    ...Page.properties,
    name: { attribute: false },
    query: { attribute: false },
    report: { state: true },
    clusterWindow: { state: true },
  };

  constructor() {
    super();
    this.name = '';
    this.query = '';
    /** @type {import('./usage.js').Report | null} */
    this.report = null;
    /** The nodes' history window, once it is known. */
    this.clusterWindow = '–';
    this.refreshMs = REFRESH_MS;
  }

  async firstUpdated() {
    await this.load();
    if (!this.report?.tenant.shards) return;
    const processes = (await this.attempt(() => request('GET', '/admin/v1/configuration')))?.items ?? [];
    const windows = processes
      .flatMap(({ settings }) => settings)
      .filter(({ key }) => key === 'raft.history_ms')
      .map(({ value }) => Number(value));
    if (windows.length > 0) {
      this.clusterWindow = `${duration(Math.min(...windows))}${new Set(windows).size > 1 ? ' at least; the nodes differ' : ''}`;
    }
  }

  path(suffix = '') {
    return `/admin/v1/tenants/${encodeURIComponent(this.name)}${suffix}`;
  }

  async load() {
    this.report = (await this.attempt(() => readReport(this.name))) ?? this.report;
  }

  /** @param {Tenant} tenant */
  limit(tenant) {
    const { quota, rates } = tenant;
    const usage = this.report?.usage;
    const text = (/** @type {number | null | undefined} */ number) => (number ? String(number) : '');
    const size = (/** @type {number | null | undefined} */ number) => (number ? exactSize(number) : '');
    this.open(
      plainAction(
        `Limits of ${tenant.name}`,
        'They apply within about a second. Leave a field empty to remove that limit.',
        'PATCH',
        this.path(),
        (changes) => `quota set ${tenant.name}${options({ ...changes.quota, ...changes.rates })}`,
        {
          done: `Limits of ${tenant.name} saved`,
          body: {},
          act: 'Set the limits',
          warning: ({ quota: wanted }) =>
            usage && ((wanted?.max_bytes ?? Infinity) <= usage.bytes || (wanted?.max_keys ?? Infinity) <= usage.keys)
              ? `The tenant already has ${count(usage.keys)} keys and ${bytes(usage.bytes)}. With this quota, writes that add data will fail.`
              : '',
          fields: [
            {
              label: 'Storage',
              member: 'quota.max_bytes',
              value: size(quota?.max_bytes),
              hint: 'Such as 10 GiB',
              kind: 'size',
            },
            { label: 'Keys', member: 'quota.max_keys', value: text(quota?.max_keys), kind: 'number' },
            {
              label: 'Requests a second',
              member: 'rates.requests_per_second',
              value: text(rates?.requests_per_second),
              kind: 'number',
            },
            {
              label: 'Data a second',
              member: 'rates.bytes_per_second',
              value: size(rates?.bytes_per_second),
              hint: 'Such as 5 MiB',
              kind: 'size',
            },
          ],
          sendsChanges: true,
          // The request changes single rates, but replaces the whole quota.
          shape: (changes) => {
            if (!changes.quota) return changes;
            const whole = { ...quota, ...changes.quota };
            return { ...changes, quota: whole.max_bytes === null && whole.max_keys === null ? null : whole };
          },
          conditions: (changes) => ifMatchKnown(changes.quota && tenant.etag),
        },
      ),
    );
  }

  /** @param {Tenant} tenant */
  askToDelete(tenant) {
    this.open({
      ...plainAction(
        `Delete ${tenant.name}`,
        'Nobody can read or write its keys from now on. For seven days it can be restored, then all is gone.',
        'DELETE',
        `${this.path()}?confirm=${encodeURIComponent(tenant.name)}`,
        `tenant delete ${tenant.name}`,
        { done: `Tenant ${tenant.name} deleted` },
      ),
      word: tenant.name,
    });
  }

  /** @param {Tenant} tenant */
  askToAcceptLoss(tenant) {
    this.open({
      ...plainAction(
        `Accept the loss of ${tenant.name}`,
        `Shards ${tenant.lost_shards} serve again, without their lost keys, and schedules may then delete the backups that have them. To bring the keys back, first restore a backup into a new tenant.`,
        'POST',
        this.path(':accept-loss'),
        `tenant accept-loss ${tenant.name}`,
        { done: `Data loss of ${tenant.name} accepted`, body: {} },
      ),
      word: tenant.name,
    });
  }

  /** @param {Tenant} tenant */
  askToShareGroups(tenant) {
    this.open(
      plainAction(
        `Share the groups of ${tenant.name}`,
        `Other tenants can get shards in ${tenant.allowed_groups.join(', ')} again. Its shards stay where they are.`,
        'POST',
        this.path(':share-groups'),
        `tenant share-groups ${tenant.name}`,
        { done: `Groups of ${tenant.name} are shared again`, body: {} },
      ),
    );
  }

  /** @param {Tenant} tenant */
  actions(tenant) {
    const simple = (/** @type {string} */ words, /** @type {string} */ effect, /** @type {string} */ verb) =>
      html`<button
        @click=${() =>
          this.open(
            plainAction(
              `${words} ${tenant.name}`,
              effect,
              'POST',
              this.path(`:${verb}`),
              `tenant ${verb} ${tenant.name}`,
              { done: (changed) => `Tenant ${tenant.name} is ${changed.state}`, body: {} },
            ),
          )}
      >
        ${words}…
      </button>`;
    return html`<div class="maker">
      ${
        tenant.state === 'active'
          ? html`<a class="button" href="${ROOT}/ui/keys?tenant=${tenant.name}">Browse keys</a>`
          : nothing
      }
      <button class="primary" @click=${() => this.limit(tenant)}>Set limits…</button>
      ${
        tenant.lost_shards
          ? html`<button @click=${() => this.askToAcceptLoss(tenant)}>Accept the loss…</button>`
          : nothing
      }
      ${
        tenant.allowed_groups.length > 0
          ? html`<button @click=${() => this.askToShareGroups(tenant)}>Share its groups…</button>`
          : nothing
      }
      ${simple(...nextState(tenant))}
      ${tenant.state === 'deleted' ? nothing : html`<button @click=${() => this.askToDelete(tenant)}>Delete…</button>`}
    </div>`;
  }

  render() {
    const { report } = this;
    const above = crumbs([[`${ROOT}/ui/tenants`, 'Tenants']], this.name);
    if (!report) {
      if (this.problem?.status !== 404) {
        return html`${above}
          <h1>${this.name}</h1>
          ${this.notices()}${this.loading('Loading the tenant')}`;
      }
      return face(`There is no tenant ${this.name}`, 'The catalog does not know it.', {
        action: html`<a class="button" href="${ROOT}/ui/tenants">Go to the tenants</a>`,
      });
    }
    const { tenant } = report;
    return html`${above}
      <div class="title">
        <h1>${tenant.name}</h1>
        ${tenantState(tenant, report.usage?.quota_state)}
      </div>
      ${this.notices()}
      ${
        tenant.lost_shards
          ? html`<p class="notice bad">
              A recovery has lost the keys of shards ${tenant.lost_shards}. They don't serve until you restore the
              tenant in place from an older backup, or accept the loss.
            </p>`
          : nothing
      }
      ${
        tenant.shards > 0
          ? html`${this.session.mayAdminister() ? this.actions(tenant) : nothing} ${this.tabs(report)}`
          : html`<p>The tenant of the cluster's operators. It has no keys.</p>
              ${this.session.has(['admin']) ? this.access() : nothing}`
      }
      ${this.dialog()}`;
  }

  access() {
    return html`<q-access .session=${this.session} .tenant=${this.name}></q-access>`;
  }

  /** The address names the open tab, so that links and the browser's history lead to it. @param {import('./usage.js').Report} report */
  tabs(report) {
    const { session, overview, name } = this;
    const isAdmin = session.has(['admin']);
    const tabs = [
      { id: 'usage', words: 'Usage', content: usageSections(report, session) },
      {
        id: 'placement',
        words: 'Placement',
        content: html`${this.figures(report.tenant)}<q-shards
            .session=${session}
            .tenant=${name}
            .overview=${overview}
          ></q-shards>`,
      },
      {
        id: 'backups',
        words: 'Backups and restores',
        content: html`<q-scoped-backups .scope=${name} .session=${session} .overview=${overview}></q-scoped-backups>`,
      },
      {
        id: 'versions',
        words: 'Kept versions',
        isHidden: !isAdmin || report.tenant.state === 'deleted',
        content: html`<q-version-rules .session=${session} .tenant=${name}></q-version-rules>`,
      },
      { id: 'access', words: 'Access', isHidden: !isAdmin, content: this.access() },
    ].filter((tab) => !tab.isHidden);
    const open = tabs.find(({ id }) => id === new URLSearchParams(this.query).get('tab')) ?? tabs[0];
    return html`<nav class="tabs" aria-label="Parts of this page">
        ${tabs.map(({ id, words }) => html`<a href="${ROOT}/ui/tenants/${name}?tab=${id}" aria-current=${id === open.id ? 'page' : nothing}>${words}</a>`)}
      </nav>
      ${open.content}`;
  }

  /** @param {Tenant} tenant */
  figures(tenant) {
    return html`<section aria-labelledby="properties">
      <h2 id="properties">Properties</h2>
      ${tiles([
        ['Shards', count(tenant.shards)],
        [
          'Groups',
          tenant.groups.map(
            (group, index) => html`${index > 0 ? ', ' : nothing}<a href="${ROOT}/ui/groups/${group}">${group}</a>`,
          ),
        ],
        ['History window', tenant.history_window ?? this.clusterWindow],
        [
          tenant.removed_at ? 'Purged at' : 'Created',
          html`<small>${dateTime(tenant.removed_at ?? tenant.created_at)}</small>`,
        ],
      ])}
    </section>`;
  }
}

customElements.define('q-tenant', TenantPage);
