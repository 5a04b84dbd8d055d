// @ts-check
// The client CAs that serve many tenants at the etcd port, and the common names that are bound to tenants.

import { html, nothing } from '../vendor/lit/index.js';
import { ifMatchKnown, request } from '../api/api.js';
import { options, quoted } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { dateTime } from '../components/format.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';

/**
 * @typedef {Api['SharedCa']} SharedCa
 * @typedef {Api['CaBinding']} Binding
 */

const PATH = '/admin/v1/etcd/shared-cas';

/** The bindings that the page shows; the CLI lists all. */
const MAX_ROWS = 1000;

/** @param {string} sharedCa @param {string} name */
const bindingPath = (sharedCa, name) =>
  /** @type {`/admin/v1/etcd/shared-cas/${string}/bindings/${string}`} */ (
    `${PATH}/${encodeURIComponent(sharedCa)}/bindings/${encodeURIComponent(name)}`
  );

/** @param {Binding} binding */
function unbindAction({ shared_ca: sharedCa, common_name: name, tenant }) {
  return plainAction(
    `Unbind ${name}`,
    `Clients with this common name lose their access to ${tenant} at once. The user and the keys stay.`,
    'DELETE',
    bindingPath(sharedCa, name),
    `etcd shared-ca unbind ${sharedCa} ${quoted(name)}`,
    { done: `${name} unbound` },
  );
}

/**
 * @param {Page} page @param {string} labelledBy @param {Binding[]} bindings
 */
export function bindingsTable(page, labelledBy, bindings) {
  if (bindings.length === 0) return nothing;
  /** @param {Binding} binding */
  const unbind = (binding) =>
    page.session.mayAdminister()
      ? html`<button
          class="small"
          aria-label="Unbind ${binding.common_name}"
          @click=${() => page.open(unbindAction(binding))}
        >
          Unbind…
        </button>`
      : nothing;
  return table(
    labelledBy,
    [
      ['Common name', (binding) => binding.common_name],
      ['Shared CA', (binding) => binding.shared_ca],
      ['Tenant', (binding) => binding.tenant],
      ['Actions', unbind, 'actions'],
    ],
    bindings,
  );
}

class SharedCas extends Page {
  static properties = { ...Page.properties, all: { state: true } };

  constructor() {
    super();
    /** @type {SharedCa[] | null} */
    this.all = null;
  }

  willUpdate() {
    if (!this.hasUpdated) this.load();
  }

  async load() {
    await this.attempt(async () => {
      this.all = (await request('GET', '/admin/v1/etcd/shared-cas')).items;
    });
  }

  /** @param {SharedCa} [current] */
  set(current) {
    const name = current?.name ?? 'NAME';
    this.open(
      plainAction(
        current ? `Change ${name}` : 'Add a shared CA',
        current
          ? 'The bindings stay. Clients of a certificate that you remove lose their access at once.'
          : 'Its certificates sign in to the tenant that you bind their common name (CN) to.',
        'PUT',
        PATH,
        ({ name: typed = name, pem, take_over }) =>
          `etcd shared-ca set ${quoted(typed)} ${pem ? 'FILE' : '--none'}${options({ take_over })}`,
        {
          done: 'Shared CA saved',
          body: {},
          fields: [
            ...(current ? [] : [{ label: 'Name', member: 'name', required: true }]),
            {
              label: 'CA certificates (PEM, without the private key)',
              member: 'pem',
              kind: 'lines',
              value: current?.certificates.map(({ pem }) => pem).join(''),
              required: !current,
            },
            { label: 'Take over a CA that a tenant has removed', member: 'take_over', kind: 'check' },
          ],
          pathOf: ({ name: typed = name }) => `${PATH}/${encodeURIComponent(typed)}`,
          shape: ({ name: _, ...body }) => body,
          headers: current ? ifMatchKnown(current.etag) : { 'If-None-Match': '*' },
          taken: current ? undefined : () => 'A shared CA with this name exists.',
        },
      ),
    );
  }

  /** @param {SharedCa} shared */
  bind({ name }) {
    this.open(
      plainAction(
        'Bind a common name',
        `Certificates from ${name} with this common name sign in as that user of the tenant. The user is created if necessary.`,
        'PUT',
        PATH,
        ({ name: typed = 'NAME', roles, ...others }) =>
          `etcd shared-ca bind ${name} ${quoted(typed)}${options({ ...others, role: roles })}`,
        {
          done: 'Common name bound',
          body: {},
          fields: [
            { label: 'Common name', member: 'name', required: true },
            { label: 'Tenant', member: 'tenant', required: true, hint: 'It must have one shard.' },
            { label: 'Roles', member: 'roles', kind: 'list', hint: 'Without any, a new user is a writer.' },
            { label: 'Move the name here from another tenant', member: 'take_over', kind: 'check' },
          ],
          pathOf: ({ name: typed, tenant }) => `${bindingPath(name, typed)}?tenant=${encodeURIComponent(tenant)}`,
          shape: ({ name: _, tenant: _tenant, ...body }) => body,
        },
      ),
    );
  }

  /** @param {SharedCa} shared */
  delete({ name }) {
    this.open(
      plainAction(
        `Delete ${name}`,
        'All its clients lose their access at once, and its bindings are deleted.',
        'DELETE',
        `${PATH}/${name}`,
        `etcd shared-ca delete ${name}`,
        { done: `Shared CA ${name} deleted`, word: name },
      ),
    );
  }

  /** @param {SharedCa} shared */
  buttons(shared) {
    if (!this.session.mayAdminister()) return nothing;
    const { name } = shared;
    return html`<button class="small" aria-label="Bind a name of ${name}" @click=${() => this.bind(shared)}>
        Bind a name…
      </button>
      <button class="small" aria-label="Change ${name}" @click=${() => this.set(shared)}>Change…</button>
      <button class="small" aria-label="Delete ${name}" @click=${() => this.delete(shared)}>Delete…</button>`;
  }

  render() {
    const { all } = this;
    if (!all) return this.notices();
    const bindings = all.flatMap((shared) => shared.bindings);
    /** @param {SharedCa} shared */
    const certificates = (shared) =>
      shared.certificates.map((ca) => `${ca.subject}, until ${dateTime(ca.expires_at)}`).join('; ') || 'None';
    return html`<section>
        <div class="section-head">
          <h2 id="shared-cas">Shared client CAs</h2>
          ${this.session.mayAdminister() ? html`<button @click=${() => this.set()}>Add a shared CA…</button>` : nothing}
        </div>
        ${this.notices()}
        ${
          all.length === 0
            ? html`<p class="empty">
                A shared CA lets the etcd clients of one authority, such as Kamaji's, reach different tenants.
              </p>`
            : table(
                'shared-cas',
                [
                  ['Name', (shared) => shared.name],
                  ['Certificates', certificates],
                  ['Actions', (shared) => this.buttons(shared), 'actions'],
                ],
                all,
              )
        }
        ${bindings.length === 0 ? nothing : html`<h3 id="ca-bindings">Bound names</h3>`}
        ${bindingsTable(this, 'ca-bindings', bindings.slice(0, MAX_ROWS))}
        ${
          bindings.length > MAX_ROWS
            ? html`<p>These are the first ${MAX_ROWS}. <code>quorate etcd shared-ca list</code> prints all.</p>`
            : nothing
        }
      </section>
      ${this.dialog()}`;
  }
}

customElements.define('q-shared-cas', SharedCas);
