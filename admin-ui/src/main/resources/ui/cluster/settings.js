// @ts-check
// What the cluster's staff set rarely: single sign-on, signing keys, how long audit logs are kept, and tokens for new
// nodes.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { options } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { count, dateTime, plural } from '../components/format.js';
import { Page } from '../components/page.js';
import { badge, table } from '../components/parts.js';
import '../access/issuers.js';
import './server-settings.js';

class Settings extends Page {
  static properties = { ...Page.properties, keys: { state: true }, audit: { state: true } };

  constructor() {
    super();
    /** @type {Api['SigningKey'][] | null} */
    this.keys = null;
    /** @type {Api['AuditSettings'] | null} */
    this.audit = null;
  }

  connectedCallback() {
    super.connectedCallback();
    this.load();
  }

  async load() {
    await this.attempt(async () => {
      this.keys = (await request('GET', '/admin/v1/signing-keys')).items;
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
    return html`${this.auditLogs()} ${this.session.mayOperate() ? this.newNodes() : nothing} ${this.certificates()}
      ${this.signingKeys(keys)} <q-server-settings .session=${this.session}></q-server-settings>`;
  }

  /** @param {Api['SigningKey'][]} keys */
  signingKeys(keys) {
    const rotate = () =>
      this.open(
        plainAction(
          'Rotate the signing key',
          'The new key starts to sign access tokens in ten minutes. Nobody is signed out.',
          'POST',
          '/admin/v1/signing-keys:rotate',
          'signing-key rotate',
          { done: 'Signing key rotated', body: {} },
        ),
      );
    return html`<section>
      <div class="section-head">
        <h2 id="signing-keys">Token signing keys</h2>
        ${this.session.mayOperate() ? html`<button @click=${rotate}>Rotate…</button>` : nothing}
      </div>
      ${table(
        'signing-keys',
        [
          ['Key ID', (key) => html`<code>${key.key_id}</code>`],
          ['State', (key) => badge(key.state)],
          ['Active from', (key) => dateTime(key.signs_from)],
          ['Encrypted', (key) => (key.master_key ? `with master key ${key.master_key}` : 'no')],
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
      <div class="section-head"><h2 id="certificates">Node certificates</h2></div>
      ${list}
    </section>`;
  }

  auditLogs() {
    const { audit } = this;
    return html`<section>
      <div class="section-head">
        <h2 id="audit">Audit log retention</h2>
        ${
          audit && this.session.mayAdminister()
            ? html`<button @click=${() => this.changeAudit(audit)}>Change…</button>`
            : nothing
        }
      </div>
      ${
        audit
          ? html`<p>
              Entries are kept for ${audit.max_age.replace(/^(\d+)d$/, (_, days) => plural(Number(days), 'day'))}, up to
              ${count(audit.max_lines)} for the cluster and ${count(audit.max_tenant_lines)} for each tenant.
            </p>`
          : nothing
      }
    </section>`;
  }

  /** @param {Api['AuditSettings']} audit */
  changeAudit(audit) {
    this.open(
      plainAction(
        'Change the audit log retention',
        'Entries beyond these limits are deleted gradually, oldest first.',
        'PATCH',
        '/admin/v1/audit/settings',
        (changes) => `audit settings${options(changes)}`,
        {
          act: 'Save',
          done: 'Audit log retention saved',
          sendsChanges: true,
          fields: [
            {
              label: 'Maximum age',
              member: 'max_age',
              kind: 'duration',
              value: audit.max_age,
              hint: '365d',
              required: true,
            },
            {
              label: 'Maximum entries in the cluster log',
              member: 'max_lines',
              value: String(audit.max_lines),
              kind: 'number',
              required: true,
            },
            {
              label: 'Maximum entries in each tenant log',
              member: 'max_tenant_lines',
              value: String(audit.max_tenant_lines),
              kind: 'number',
              required: true,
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
          'New nodes can join the cluster with this token for one hour.',
          'POST',
          '/admin/v1/join-tokens',
          'cluster join-token',
          { done: 'Join token created', body: {} },
        ),
      );
    return html`<section>
      <div class="section-head">
        <h2 id="join">Join tokens</h2>
        <button @click=${create}>Create a join token…</button>
      </div>
      <p>
        A new node joins with a token. <a href="${ROOT}/ui/nodes">Add node</a> creates the token together with the
        node's configuration file.
      </p>
    </section>`;
  }
}

/** @param {Api['Node']} node */
function certificateExpiry(node) {
  if (node.certificate_expires_at) return dateTime(node.certificate_expires_at);
  return node.state === 'unreachable' ? 'unknown' : 'TLS is off';
}

customElements.define('q-settings', Settings);
