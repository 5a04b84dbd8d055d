// @ts-check
// How clients of etcd's API reach a tenant, and the authorities whose certificates sign in to it.

import { html, nothing } from '../vendor/lit/index.js';
import { asApiError, ifMatchKnown, request } from '../api/api.js';
import { options } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { dateTime } from '../components/format.js';
import { Page } from '../components/page.js';
import { copyButton, table } from '../components/parts.js';
import { bindingsTable } from './shared-cas.js';

/**
 * @typedef {Api['ClientCa']} ClientCa
 * @typedef {Api['EtcdAccess']} EtcdAccess
 */

const MAX_ATTEMPTS = 5;

/** @param {ClientCa[]} authorities @param {ClientCa} [removed] */
const pemWithout = (authorities, removed) =>
  authorities
    .map(({ pem }) => pem)
    .filter((pem) => pem !== removed?.pem)
    .join('');

class Etcd extends Page {
  static properties = { ...Page.properties, tenant: { attribute: false }, access: { state: true } };

  constructor() {
    super();
    /** Of staff, who name it; owners have one. */
    this.tenant = '';
    /** @type {EtcdAccess | null} */
    this.access = null;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (!changed.has('tenant') && this.hasUpdated) return;
    this.access = null;
    this.action = null;
    this.load();
  }

  /**
   * @template {string} Path
   * @param {Path} path
   */
  path(path) {
    return /** @type {`/admin/v1/${Path}`} */ (
      `/admin/v1/${path}${this.tenant && `?tenant=${encodeURIComponent(this.tenant)}`}`
    );
  }

  /** The end of a CLI command of staff. */
  of() {
    return this.tenant ? ` --tenant ${this.tenant}` : '';
  }

  async load() {
    const { tenant } = this;
    await this.attempt(async () => {
      const access = await request('GET', this.path('etcd'));
      if (tenant === this.tenant) this.access = access;
    });
  }

  /**
   * The request replaces all authorities, so it starts from the current ones instead of those on the page. It starts
   * again if another request comes between.
   * @param {(current: ClientCa[]) => string} pemOf @param {object} [others]
   */
  async replaceAuthorities(pemOf, others) {
    for (let attempt = 1; ; attempt++) {
      const { client_cas: current, etag } = await request('GET', this.path('etcd'));
      const pem = pemOf(current);
      const body = { ...others, ...(pem ? { pem } : {}) };
      try {
        return await request('PUT', this.path('etcd/client-cas'), body, ifMatchKnown(etag));
      } catch (failure) {
        if (asApiError(failure).status !== 412 || attempt === MAX_ATTEMPTS) throw failure;
      }
    }
  }

  /** For the `curl` commands, which list the authorities that the page shows. */
  condition() {
    return ifMatchKnown(this.access?.etag);
  }

  /** @param {ClientCa[]} present */
  trust(present) {
    this.open(
      plainAction(
        'Add a client CA',
        'Clients with a certificate from this certificate authority sign in as the user in its common name (CN).',
        'PUT',
        this.path('etcd/client-cas'),
        ({ proof, take_over }) =>
          `etcd trust --add FILE${options({ proof: proof && 'PROOF_FILE', take_over })}${this.of()}`,
        {
          done: 'Client CA added',
          body: {},
          fields: [
            {
              label: 'CA certificate (PEM, without the private key)',
              member: 'pem',
              kind: 'lines',
              required: true,
            },
            this.session.isStaff()
              ? { label: 'Take over a CA that another tenant has removed', member: 'take_over', kind: 'check' }
              : {
                  label: `Proof of ownership: a certificate from this CA with the common name ${this.access?.proof_name}`,
                  member: 'proof',
                  kind: 'lines',
                  required: true,
                },
          ],
          headers: this.condition(),
          shape: ({ pem, ...others }) => ({ ...others, pem: pemWithout(present) + pem }),
          send: ({ pem, ...others }) => this.replaceAuthorities((current) => pemWithout(current) + pem, others),
        },
      ),
    );
  }

  /** @param {ClientCa} removed @param {ClientCa[]} present */
  distrust(removed, present) {
    const pem = pemWithout(present, removed);
    this.open(
      plainAction(
        'Remove the client CA',
        `Clients with a certificate from ${removed.subject} lose their access at once.`,
        'PUT',
        this.path('etcd/client-cas'),
        `etcd distrust ${removed.fingerprint.slice(0, 16)}${this.of()}`,
        {
          done: 'Client CA removed',
          headers: this.condition(),
          body: pem ? { pem } : {},
          send: () => this.replaceAuthorities((current) => pemWithout(current, removed)),
        },
      ),
    );
  }

  /** @param {boolean} etcd */
  turn(etcd) {
    this.open(
      plainAction(
        `Turn the etcd API ${etcd ? 'on' : 'off'}`,
        etcd
          ? 'etcd clients can then connect to this tenant.'
          : 'etcd clients lose access to this tenant. No keys are deleted.',
        'PATCH',
        `/admin/v1/tenants/${this.tenant}`,
        `tenant update ${this.tenant} --${etcd ? '' : 'no-'}etcd`,
        { done: `etcd API turned ${etcd ? 'on' : 'off'}`, body: { etcd } },
      ),
    );
  }

  /**
   * Names and command lines. Private keys stay with their owner, so the CLI issues certificates.
   * @param {EtcdAccess} access
   */
  commands({ tenant, port, tls, advertise_urls: advertised }) {
    const urls = advertised.join(',') || `${tls ? 'https' : 'http'}://${location.hostname}:${port}`;
    const files = `${tenant}-etcd/etcd-client`;
    return tls
      ? [
          ['Certificate', `quorate etcd client etcd-client${this.of()}`],
          [
            'etcdctl',
            `etcdctl --endpoints=${urls} --cacert=CA_FILE --cert=${files}.pem --key=${files}.key get / --prefix`,
          ],
          [
            'Kubernetes',
            `kube-apiserver --etcd-servers=${urls} --etcd-cafile=CA_FILE --etcd-certfile=${files}.pem --etcd-keyfile=${files}.key`,
          ],
        ]
      : [['etcdctl', `etcdctl --endpoints=${urls} --user=${tenant}/USER get / --prefix`]];
  }

  render() {
    const { access } = this;
    if (!access || access.shards !== 1) return this.problem ? this.notices() : nothing;
    const isChanging = !this.session.isReadOnly();
    const cas = access.client_cas;
    // An older gateway reports none.
    const bindings = access.bindings ?? [];
    return html`<section>
        <div class="section-head">
          <h2 id="etcd">etcd API</h2>
          <span
            >${
              this.session.mayAdminister()
                ? html`<button @click=${() => this.turn(!access.enabled)}>
                    Turn ${access.enabled ? 'off' : 'on'}…
                  </button>`
                : nothing
            }
            ${isChanging ? html`<button @click=${() => this.trust(cas)}>Add a client CA…</button>` : nothing}</span
          >
        </div>
        ${this.notices()} ${this.usage(access)}
        ${
          cas.length === 0
            ? nothing
            : table(
                'etcd',
                [
                  ['Client CA', (ca) => ca.subject],
                  ['Expires', (ca) => dateTime(ca.expires_at)],
                  ['SHA-256', (ca) => html`<code title=${ca.fingerprint}>${ca.fingerprint.slice(0, 16)}…</code>`],
                  [
                    'Actions',
                    (ca) =>
                      isChanging
                        ? html`<button
                            class="small"
                            aria-label="Remove ${ca.subject}"
                            @click=${() => this.distrust(ca, cas)}
                          >
                            Remove…
                          </button>`
                        : nothing,
                    'actions',
                  ],
                ],
                cas,
                { key: (ca) => ca.fingerprint },
              )
        }
        ${bindings.length === 0 ? nothing : html`<h3 id="etcd-bindings">Names of shared CAs</h3>`}
        ${bindingsTable(this, 'etcd-bindings', bindings)}
      </section>
      ${this.dialog()}`;
  }

  /** @param {EtcdAccess} access */
  usage(access) {
    if (!access.enabled)
      return html`<p class="empty">The etcd API is off for this tenant. A cluster administrator can turn it on.</p>`;
    if (access.port === null) {
      return html`<p class="empty">
        This gateway does not serve the etcd API. An operator turns it on with <code>etcd.listen</code>.
      </p>`;
    }
    return html`${this.commands(access).map(
        ([name, line]) =>
          html`<div class="command">
            <span>${name}</span><code>${line}</code>${copyButton(`${name} command`, line)}
          </div>`,
      )}
      <p>
        ${
          access.tls
            ? "CA_FILE is the certificate of the CA that issued the gateway's certificate."
            : 'Kubernetes signs in by client certificate, which needs a gateway with TLS.'
        }
      </p>`;
  }
}

customElements.define('q-etcd', Etcd);
