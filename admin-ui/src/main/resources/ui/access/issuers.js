// @ts-check
// Single sign-on: the identity providers that the cluster trusts, and the grants by which their users get roles.

import { html, nothing } from '../vendor/lit/index.js';
import { ifMatch, request } from '../api/api.js';
import { options, quoted } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { count, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { filterField, table } from '../components/parts.js';
import { rolesField } from './roles.js';

/**
 * @typedef {Api['IssuerGrant']} IssuerGrant
 * @typedef {Api['Issuer']} Issuer
 * @typedef {import('../components/change.js').Action} Action
 */

const PATH = '/admin/v1/issuers';

/** Of each issuer, which can have thousands. */
const SHOWN_GRANTS = 25;
const UNFILTERED_GRANTS = 5;

/** As the CLI reads it. @param {IssuerGrant} grant */
const grantText = ({ claim, value, tenant, roles }) => `${claim}=${value}:${tenant}:${roles.join()}`;

/** @param {Issuer} [issuer] @returns {import('../components/change.js').Field[]} */
const settingFields = (issuer) => [
  {
    label: 'Issuer URL',
    member: 'url',
    value: issuer?.url,
    hint: 'https://login.example.com/realms/corp',
    required: true,
  },
  { label: 'Client ID (audience)', member: 'audience', value: issuer?.audience ?? 'quorate', required: true },
  {
    label: 'User name claim',
    member: 'username_claim',
    value: issuer?.username_claim ?? 'sub',
    required: true,
  },
  {
    label: 'Additional scopes',
    member: 'scopes',
    kind: 'list',
    value: issuer?.scopes?.join(', '),
    hint: 'Default: profile, email',
  },
  {
    label: 'Show on the sign-in page',
    member: 'single_sign_on',
    kind: 'check',
    value: !issuer || issuer.single_sign_on ? 'true' : '',
  },
];

/** The CLI can't clear the scopes, so it names the default ones. @param {Record<string, any>} members */
const settingOptions = ({ url, scopes, single_sign_on: isOffered, ...others }) =>
  options({
    issuer_url: url,
    ...others,
    scope: scopes === null ? ['profile', 'email'] : scopes,
    [isOffered === null ? 'no_single_sign_on' : 'single_sign_on']: isOffered !== undefined,
  });

/** @returns {Action} */
function createAction() {
  return {
    title: 'Add an issuer',
    act: 'Add the issuer',
    done: (issuer) => `Issuer ${issuer.name} added`,
    effect: 'An issuer is an OpenID Connect provider. Its users can sign in once you have added a grant for them.',
    method: 'PUT',
    path: `${PATH}/`,
    headers: { 'If-None-Match': '*' },
    taken: (name) => `The issuer ${name} exists. Choose another name, or edit that issuer.`,
    input: { label: 'Name' },
    fields: settingFields(),
    cli: (members, name) => `issuer create ${quoted(name)}${settingOptions(members)}`,
  };
}

/** @param {Issuer} issuer @returns {Action} */
function editAction(issuer) {
  return {
    title: `Edit the issuer ${issuer.name}`,
    act: 'Save the issuer',
    done: `Issuer ${issuer.name} saved`,
    effect: 'The grants are kept.',
    method: 'PATCH',
    path: `${PATH}/${issuer.name}`,
    headers: ifMatch(issuer.etag),
    fields: settingFields(issuer),
    sendsChanges: true,
    shape: (changes) => ({
      ...changes,
      ...(changes.scopes === null && { scopes: [] }),
      ...(changes.single_sign_on === null && { single_sign_on: false }),
    }),
    warning: ({ url }) =>
      url && issuer.grants.length > 0 ? `Users of the new URL inherit ${plural(issuer.grants.length, 'grant')}.` : '',
    cli: (changes) => `issuer update ${issuer.name}${settingOptions(changes)}`,
  };
}

/** @param {string} tenant empty until one is chosen */
async function rolesOf(tenant) {
  if (!tenant) return [];
  const custom = tenant === 'system' ? [] : (await request('GET', `/admin/v1/roles?tenant=${tenant}`)).items;
  return [rolesField(tenant, custom)];
}

/** @param {Issuer} issuer @param {string[]} tenants @returns {Action} */
function grantAction({ name }, tenants) {
  const path = `${PATH}/${name}`;
  return {
    title: `Add a grant to ${name}`,
    act: 'Add the grant',
    done: `Grant added to ${name}`,
    effect: 'Users get these roles if the claim in their token equals or contains the value, such as a group name.',
    method: 'PATCH',
    path,
    fields: [
      { label: 'Claim', member: 'claim', value: 'groups', required: true },
      { label: 'Value', member: 'value', hint: 'search-team', required: true },
      {
        label: 'Tenant',
        member: 'tenant',
        required: true,
        choices: [
          ['', 'Choose a tenant…'],
          ...tenants.map((tenant) => [tenant, tenant === 'system' ? 'Whole cluster (system)' : tenant]),
        ],
        dependents: rolesOf,
      },
    ],
    shape: (grant) => ({ add_grants: [grant] }),
    warning: ({ tenant }) => (tenant === 'system' ? 'These roles apply to the whole cluster.' : ''),
    cli: ({ claim, value, tenant, roles = ['ROLE'] }) =>
      `issuer update ${name} --add-grant ${quoted(grantText({ claim, value, tenant, roles }))}`,
  };
}

/** @param {Issuer} issuer @param {IssuerGrant} grant */
function revokeAction({ name }, grant) {
  return plainAction(
    `Remove a grant from ${name}`,
    `Users with ${grant.claim} ${grant.value} no longer get ${grant.roles.join(', ')} in ${grant.tenant}.`,
    'PATCH',
    `${PATH}/${name}`,
    `issuer update ${name} --remove-grant ${quoted(grantText(grant))}`,
    { done: `Grant removed from ${name}`, act: 'Remove the grant', body: { remove_grants: [grant] } },
  );
}

/** The condition keeps the number of grants true. @param {Issuer} issuer */
function deleteAction({ name, grants, etag }) {
  return plainAction(
    `Delete the issuer ${name}`,
    `This also deletes its ${plural(grants.length, 'grant')}. Its users can no longer sign in.`,
    'DELETE',
    `${PATH}/${name}`,
    `issuer delete ${name}`,
    { done: `Issuer ${name} deleted`, word: name, headers: ifMatch(etag) },
  );
}

/** @param {Issuer} issuer */
function properties(issuer) {
  return [
    ['Issuer URL', issuer.url],
    ['Client ID', issuer.audience],
    ['User name claim', issuer.username_claim],
    ['Scopes', ['openid', ...(issuer.scopes ?? ['profile', 'email'])].join(', ')],
    ['Sign-in page', issuer.single_sign_on ? 'Shown' : 'Not shown'],
  ];
}

class Issuers extends Page {
  static properties = { ...Page.properties, issuers: { state: true }, filter: { state: true } };

  constructor() {
    super();
    /** @type {Issuer[] | null} */
    this.issuers = null;
    this.filter = '';
    /** @type {string[]} */
    this.tenants = [];
  }

  connectedCallback() {
    super.connectedCallback();
    this.load();
  }

  async load() {
    await this.attempt(async () => {
      const [issuers, tenants] = await Promise.all([request('GET', PATH), request('GET', '/admin/v1/tenants')]);
      this.tenants = tenants.items.filter(({ state }) => state !== 'deleted').map(({ name }) => name);
      this.issuers = issuers.items;
    });
  }

  render() {
    const { issuers } = this;
    const isFiltered = this.filter || issuers?.some(({ grants }) => grants.length > UNFILTERED_GRANTS);
    return html`<section>
        <div class="section-head">
          <h2>Single sign-on</h2>
          ${
            this.session.mayAdminister()
              ? html`<button class="primary" @click=${() => this.open(createAction())}>Add an issuer…</button>`
              : nothing
          }
        </div>
        ${this.notices()} ${isFiltered ? filterField('Filter grants', (text) => (this.filter = text)) : nothing}
        ${this.list()}
      </section>
      ${this.dialog()}`;
  }

  list() {
    if (!this.issuers) return this.loading('Loading the issuers', 2);
    if (this.issuers.length === 0) {
      return html`<p class="empty">
        Single sign-on is not set up. Add your OpenID Connect provider, such as Okta, Entra ID or Keycloak, as an
        issuer.
      </p>`;
    }
    return this.issuers.map((issuer) => this.issuer(issuer));
  }

  /** @param {string} words @param {string} label @param {() => Action} action */
  button(words, label, action) {
    return this.session.mayAdminister()
      ? html`<button class="small" aria-label=${label} @click=${() => this.open(action())}>${words}…</button>`
      : nothing;
  }

  /** @param {Issuer} issuer */
  issuer(issuer) {
    const { name } = issuer;
    return html`<div class="issuer">
      <div class="section-head">
        <h3 id="issuer-${name}">${name}</h3>
        <div>
          ${this.button('Add a grant', `Add a grant to ${name}`, () => grantAction(issuer, this.tenants))}
          ${this.button('Edit', `Edit ${name}`, () => editAction(issuer))}
          ${this.button('Delete', `Delete ${name}`, () => deleteAction(issuer))}
        </div>
      </div>
      <dl class="properties">
        ${properties(issuer).map(
          ([term, value]) =>
            html`<div>
              <dt>${term}</dt>
              <dd>${value}</dd>
            </div>`,
        )}
      </dl>
      ${
        issuer.warning
          ? html`<p class="notice warn">${icon('warn')}<span>Its users can't sign in: ${issuer.warning}.</span></p>`
          : nothing
      }
      ${this.grants(issuer)}
    </div>`;
  }

  /** @param {Issuer} issuer */
  grants(issuer) {
    if (issuer.grants.length === 0) {
      return html`<p class="empty">No grants yet. Add one so that users of this issuer can sign in.</p>`;
    }
    const words = this.filter.split(/\s+/);
    const matching = issuer.grants.filter((grant) =>
      words.every((word) => grantText(grant).toLowerCase().includes(word)),
    );
    const shown = matching.slice(0, SHOWN_GRANTS);
    const advice = shown.length < matching.length ? ' Filter by claim, value, tenant or role to find others.' : '';
    return html`${
        shown.length === 0
          ? nothing
          : table(
              `issuer-${issuer.name}`,
              [
                ['Users with', (grant) => `${grant.claim} = ${grant.value}`],
                ['Tenant', (grant) => grant.tenant],
                ['Roles', (grant) => grant.roles.join(', '), 'whole'],
                [
                  'Actions',
                  (grant) =>
                    this.button('Remove', `Remove ${grantText(grant)} from ${issuer.name}`, () =>
                      revokeAction(issuer, grant),
                    ),
                  'actions',
                ],
              ],
              shown,
              { key: (grant) => `${grant.claim} ${grant.value} ${grant.tenant}` },
            )
      }
      <p class="facts-line" role="status">
        ${
          shown.length === issuer.grants.length
            ? nothing
            : `Showing ${count(shown.length)} of ${plural(issuer.grants.length, 'grant')}.${advice}`
        }
      </p>`;
  }
}

customElements.define('q-issuers', Issuers);
