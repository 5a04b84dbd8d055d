// @ts-check
// What the cluster's staff set rarely: single sign-on, signing keys, how long audit logs are kept, and tokens for new
// nodes.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { plainAction } from '../components/actions.js';
import { count, dateTime } from '../components/format.js';
import { Page } from '../components/page.js';
import { badge, table } from '../components/parts.js';
import '../access/issuers.js';

/** @typedef {Api['ProcessConfiguration']} ProcessConfiguration */

class Settings extends Page {
  static properties = { ...Page.properties, keys: { state: true }, audit: { state: true }, processes: { state: true } };

  constructor() {
    super();
    /** @type {Api['SigningKey'][] | null} */
    this.keys = null;
    /** @type {Api['AuditSettings'] | null} */
    this.audit = null;
    /** @type {ProcessConfiguration[]} */
    this.processes = [];
  }

  connectedCallback() {
    super.connectedCallback();
    this.load();
  }

  async load() {
    await this.attempt(async () => {
      this.keys = (await request('GET', '/admin/v1/signing-keys')).items;
      this.processes = (await request('GET', '/admin/v1/configuration')).items;
      this.audit = await request('GET', '/admin/v1/audit/settings');
    });
  }

  render() {
    return html`<h1>Settings</h1>
      ${this.notices()}
      <q-issuers .session=${this.session}></q-issuers>
      ${this.keys ? this.sections(this.keys) : this.loading('Loading the settings')} ${this.dialog()}`;
  }

  /** @param {Api['SigningKey'][]} keys */
  sections(keys) {
    return html`${this.signingKeys(keys)} ${this.certificates()} ${this.auditLogs()}
    ${this.session.mayOperate() ? this.newNodes() : nothing} ${this.configuration()}`;
  }

  /** @param {Api['SigningKey'][]} keys */
  signingKeys(keys) {
    const rotate = () =>
      this.open(
        plainAction(
          'Rotate the signing key',
          'A new key is published now and signs in ten minutes. Nobody is signed out.',
          'POST',
          '/admin/v1/signing-keys:rotate',
          'signing-key rotate',
          { done: 'Signing key rotated', body: {} },
        ),
      );
    return html`<section>
      <div class="section-head">
        <h2 id="signing-keys">Keys that sign access tokens</h2>
        ${this.session.mayOperate() ? html`<button @click=${rotate}>Rotate…</button>` : nothing}
      </div>
      ${table(
        'signing-keys',
        [
          ['Key', (key) => html`<code>${key.key_id}</code>`],
          ['State', (key) => badge(key.state)],
          ['Signs from', (key) => dateTime(key.signs_from)],
          ['Encrypted', (key) => (key.master_key ? `under ${key.master_key}` : 'no')],
        ],
        keys,
      )}
    </section>`;
  }

  certificates() {
    const list =
      this.overview &&
      table(
        'certificates',
        [
          ['Node', (node) => html`<a href="${ROOT}/ui/nodes/${node.node_id}">${node.node_id}</a>`],
          ['Expires', certificateExpiry],
        ],
        this.overview.nodes,
      );
    return html`<section>
      <div class="section-head"><h2 id="certificates">Certificates of nodes</h2></div>
      ${list}
    </section>`;
  }

  auditLogs() {
    const { audit } = this;
    return html`<section>
      <div class="section-head">
        <h2 id="audit">Audit logs</h2>
        ${
          audit && this.session.mayAdminister()
            ? html`<button @click=${() => this.changeAudit(audit)}>Change…</button>`
            : nothing
        }
      </div>
      ${
        audit
          ? html`<p>
              Kept for ${audit.max_age}: up to ${count(audit.max_lines)} lines of the cluster's, and
              ${count(audit.max_tenant_lines)} of each tenant's.
            </p>`
          : nothing
      }
    </section>`;
  }

  /** @param {Api['AuditSettings']} audit */
  changeAudit(audit) {
    this.open(
      plainAction(
        'Keep audit logs',
        'Older lines are deleted, a few at a time.',
        'PATCH',
        '/admin/v1/audit/settings',
        'audit settings --max-age 365d',
        {
          done: 'Audit log retention saved',
          body: {},
          fields: [
            { label: 'For', member: 'max_age', value: audit.max_age },
            {
              label: "Lines of the cluster's log",
              member: 'max_lines',
              value: String(audit.max_lines),
              kind: 'number',
            },
            {
              label: "Lines of each tenant's",
              member: 'max_tenant_lines',
              value: String(audit.max_tenant_lines),
              kind: 'number',
            },
          ],
        },
      ),
    );
  }

  newNodes() {
    const create = () =>
      this.open(
        plainAction(
          'Create a join token',
          'It is shown to you once, and is valid for an hour.',
          'POST',
          '/admin/v1/join-tokens',
          'cluster join-token',
          { done: 'Join token created', body: {} },
        ),
      );
    return html`<section>
      <div class="section-head">
        <h2 id="join">New nodes</h2>
        <button @click=${create}>Create a join token…</button>
      </div>
      <p>
        A new node joins with a token. <a href="${ROOT}/ui/nodes">Add node</a> creates one, together with the whole
        configuration.
      </p>
    </section>`;
  }

  configuration() {
    return html`<section>
      <div class="section-head"><h2 id="configuration">Configuration in force</h2></div>
      <p>Of this gateway and the nodes that respond, from their files and environments, with defaults.</p>
      ${table(
        'configuration',
        [
          ['Key', ([key]) => html`<code>${key}</code>`],
          [
            'Value',
            ([, values]) =>
              values.size === 1
                ? [...values.keys()][0]
                : [...values].map(([value, sources]) => html`<div>${sources.join(', ')}: ${value}</div>`),
            'whole',
          ],
        ],
        byKey(this.processes),
      )}
    </section>`;
  }
}

/** @param {Api['Node']} node */
function certificateExpiry(node) {
  if (node.certificate_expires_at) return dateTime(node.certificate_expires_at);
  return node.state === 'unreachable' ? 'unknown' : 'without TLS';
}

/**
 * By key, each value with the processes that have it.
 * @param {ProcessConfiguration[]} processes
 * @returns {[string, Map<string, string[]>][]}
 */
function byKey(processes) {
  /** @type {Map<string, Map<string, string[]>>} */
  const keys = new Map();
  for (const { source, settings } of processes) {
    for (const { key, value } of settings) {
      const values = keys.get(key) ?? new Map();
      values.set(value, [...(values.get(value) ?? []), source]);
      keys.set(key, values);
    }
  }
  return [...keys].sort(([a], [b]) => (a < b ? -1 : 1));
}

customElements.define('q-settings', Settings);
