// @ts-check
// Access control of a tenant: users, grants of issuers, custom roles, API keys and sessions.

import { html, nothing } from '../vendor/lit/index.js';
import { ifMatchKnown, request } from '../api/api.js';
import { options, quoted } from '../api/commands.js';
import { withName } from '../api/names.js';
import { grantText } from '../api/rights.js';
import { plainAction } from '../components/actions.js';
import { count, dateTime } from '../components/format.js';
import { Page } from '../components/page.js';
import { table } from '../components/parts.js';
import { createKeyAction } from './api-keys.js';
import { expiryCell } from './key-expiry.js';
import { rolesField, withGrants } from './roles.js';
import './etcd.js';
import './shared-cas.js';

/**
 * @typedef {Api['User']} User
 * @typedef {Api['RoleDefinition']} Role
 */

const PAGE_ROWS = 1_000;
const MOST = 10_000;

/** @param {Role['grants']} grants @returns {import('../components/change.js').Field} */
const grantsField = (grants) => ({
  label: 'Permissions',
  member: 'grants',
  kind: 'grants',
  value: JSON.stringify(grants),
});

const COPIES = ' Any tenants that the user has restored from backups are deleted.';

/** Whether a name is that of an issuer's user. @param {string} username */
const isExternal = (username) => username.includes(':');

/**
 * The items of all pages of a listing.
 * @template Item
 * @param {(query: string) => Promise<{items: Item[], next_page_token?: string}>} read
 */
async function allPages(read) {
  /** @type {Item[]} */
  const items = [];
  let token = '';
  do {
    const page = await read(`limit=${PAGE_ROWS}${token && `&page_token=${encodeURIComponent(token)}`}`);
    items.push(...page.items);
    token = page.next_page_token ?? '';
  } while (token && items.length < MOST);
  return items;
}

class Access extends Page {
  static properties = {
    ...Page.properties,
    tenant: { attribute: false },
    users: { state: true },
    roles: { state: true },
    keys: { state: true },
    sessions: { state: true },
    grants: { state: true },
  };

  constructor() {
    super();
    /** Of staff, who name it; owners have one. */
    this.tenant = '';
    /** @type {User[] | null} */
    this.users = null;
    /** @type {Role[]} */
    this.roles = [];
    /** @type {Api['ApiKey'][]} */
    this.keys = [];
    /** @type {Api['Session'][]} */
    this.sessions = [];
    /** @type {Api['TenantGrant'][]} */
    this.grants = [];
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (!changed.has('tenant') && this.hasUpdated) return;
    this.users = null;
    this.action = null;
    this.load();
  }

  /**
   * @template {string} Path
   * @param {Path} path @param {string} [query]
   */
  path(path, query = '') {
    const all = [query, this.tenant && `tenant=${encodeURIComponent(this.tenant)}`].filter(Boolean).join('&');
    return /** @type {`/admin/v1/${Path}`} */ (`/admin/v1/${path}${all && `?${all}`}`);
  }

  /** What the CLI's commands of staff end with. */
  of() {
    return this.tenant ? ` --tenant ${this.tenant}` : '';
  }

  async load() {
    const { tenant } = this;
    await this.attempt(async () => {
      const [users, roles, keys, sessions, grants] = await Promise.all([
        allPages((page) => request('GET', this.path('users', page))),
        request('GET', this.path('roles')),
        allPages((page) => request('GET', this.path('api-keys', page))),
        allPages((page) => request('GET', this.path('sessions', page))),
        request('GET', this.path('grants')),
      ]);
      if (tenant !== this.tenant) return;
      this.users = users;
      this.roles = roles.items;
      this.keys = keys;
      this.sessions = sessions;
      this.grants = grants.items;
    });
  }

  addUser() {
    this.open(
      plainAction(
        'Create a user',
        'Leave the password empty to generate a one-time password, which the user changes at the first sign-in.',
        'POST',
        this.path('users'),
        ({ username = 'USERNAME', roles = 'ROLE', password, service_account }) =>
          `user create ${quoted(username)}${options({ role: roles, password_file: password && 'FILE', service_account })}${this.of()}`,
        {
          done: (user) => `${user.service_account ? 'Service account' : 'User'} ${user.username} created`,
          body: {},
          warning: ({ roles }) => (roles ? '' : 'Without a role, the user can only sign in.'),
          fields: [
            { label: 'User name', member: 'username', required: true },
            rolesField(this.tenant, this.roles),
            { label: 'Password', member: 'password', kind: 'password' },
            { label: 'Service account, which signs in with API keys', member: 'service_account', kind: 'check' },
          ],
        },
      ),
    );
  }

  /** @param {{username: string}} user */
  isOwn(user) {
    const own = this.session.user;
    return user.username === own?.subject && (!this.tenant || this.tenant === own.tenant);
  }

  /** @param {User} user */
  changeUser(user) {
    this.open(
      plainAction(
        `Change the roles of ${user.username}`,
        'The change takes effect immediately.',
        'PATCH',
        this.path(`users/${encodeURIComponent(user.username)}`),
        ({ roles }) => `user update ${quoted(user.username)}${options({ role: roles, no_roles: !roles })}${this.of()}`,
        {
          done: `Roles of ${user.username} saved`,
          headers: ifMatchKnown(user.etag),
          body: {},
          fields: [rolesField(this.tenant, this.roles, user.roles)],
          warning: ({ roles }) => (roles ? '' : 'Without a role, the user can only sign in.'),
          shape: (members) => ({ roles: members.roles ?? [] }),
        },
      ),
    );
  }

  /** @param {User} user */
  userActions(user) {
    const path = `users/${encodeURIComponent(user.username)}`;
    const button = (/** @type {string} */ words, /** @type {() => void} */ act) =>
      html`<button class="small" aria-label="${words} ${user.username}" @click=${act}>${words.split(' ')[0]}…</button>`;
    // The other actions could end the user's own access, so they are left to another administrator.
    if (this.isOwn(user)) {
      return button('Password of', () => this.dispatchEvent(new Event('change-password', { bubbles: true })));
    }
    const turn = user.disabled ? 'Enable' : 'Disable';
    const turning = button(turn, () => this.setDisabled(user.username, !user.disabled, user.etag));
    if (isExternal(user.username)) return turning;
    const reset = () =>
      this.open(
        plainAction(
          `Reset the password of ${user.username}`,
          'You get a one-time password to pass on. The current password stops working, and the user is signed out.' +
            COPIES,
          'POST',
          this.path(`${path}/password`),
          `user password ${user.username}${this.of()}`,
          { done: `Password of ${user.username} reset`, body: {} },
        ),
      );
    const remove = () =>
      this.open(
        plainAction(
          `Delete ${user.username}`,
          'Its sessions and API keys are revoked.' + COPIES,
          'DELETE',
          this.path(path),
          `user delete ${user.username}${this.of()}`,
          { done: `User ${user.username} deleted`, word: user.username, headers: ifMatchKnown(user.etag) },
        ),
      );
    return html`${button('Roles of', () => this.changeUser(user))}
    ${user.service_account ? nothing : button('Password of', reset)} ${turning} ${button('Delete', remove)}`;
  }

  /**
   * A user is disabled whatever has changed, but enabled only with the rights that the page shows.
   * @param {string} username @param {boolean} disabled @param {string | null} [etag]
   */
  setDisabled(username, disabled, etag) {
    const headers = disabled ? {} : ifMatchKnown(etag);
    const turn = disabled ? 'Disable' : 'Enable';
    const copies = isExternal(username) ? '' : COPIES;
    this.open(
      plainAction(
        `${turn} ${username}`,
        disabled
          ? `The user is signed out everywhere, and can't sign in until you enable the account again.${copies}`
          : 'The user can sign in again.',
        'PATCH',
        this.path(`users/${encodeURIComponent(username)}`),
        `user ${turn.toLowerCase()} ${quoted(username)}${this.of()}`,
        { done: `User ${username} ${turn.toLowerCase()}d`, body: { disabled }, headers },
      ),
    );
  }

  /**
   * A user of an issuer has no row before the first sign-in, so the name is typed.
   * @param {SubmitEvent & {currentTarget: HTMLFormElement}} event
   */
  disableByName(event) {
    event.preventDefault();
    this.setDisabled(String(new FormData(event.currentTarget).get('user')).trim(), true);
  }

  addRole() {
    this.open(
      plainAction(
        'Create a role',
        'A role grants read or write access to key prefixes.',
        'POST',
        this.path('roles'),
        ({ name = 'NAME', grants }) => withGrants(`role create ${quoted(name)}${this.of()}`, grants),
        {
          done: (role) => `Role ${role.name} created`,
          body: {},
          fields: [{ label: 'Name', member: 'name', required: true }, grantsField([])],
        },
      ),
    );
  }

  /** @param {Role} role */
  editRole({ name, grants, etag }) {
    this.open(
      plainAction(
        `Edit the role ${name}`,
        'The change applies to all its users within about a second.',
        'PUT',
        this.path(`roles/${encodeURIComponent(name)}`),
        (members) => withGrants(`role update ${name}${this.of()}`, members.grants),
        {
          done: `Role ${name} saved`,
          headers: ifMatchKnown(etag),
          body: {},
          act: 'Save the role',
          fields: [grantsField(grants)],
        },
      ),
    );
  }

  /** @param {Role} role */
  deleteRole({ name, etag }) {
    this.open(
      plainAction(
        `Delete ${name}`,
        'Remove the role from all users first.',
        'DELETE',
        this.path(`roles/${encodeURIComponent(name)}`),
        `role delete ${name}${this.of()}`,
        { done: `Role ${name} deleted`, headers: ifMatchKnown(etag) },
      ),
    );
  }

  addKey() {
    const users = (this.users ?? []).filter((user) => !isExternal(user.username) && !user.disabled);
    this.open(createKeyAction(this, users, rolesField(this.tenant, this.roles)));
  }

  /** @param {Api['ApiKey']} key */
  revokeKey({ id, name }) {
    this.open(
      plainAction(
        `Revoke ${name}`,
        'Applications that use this key lose access within five seconds.',
        'DELETE',
        this.path(`api-keys/${id}`),
        `api-key revoke ${id}${this.of()}`,
        { done: `API key ${name} revoked` },
      ),
    );
  }

  /** @param {Api['Session']} session */
  signOut({ id, username }) {
    this.open(
      plainAction(
        `Sign out ${username}`,
        'This session ends within five seconds.',
        'DELETE',
        this.path('sessions', `user=${encodeURIComponent(username)}&session=${id}`),
        `session revoke ${quoted(username)} ${id}${this.of()}`,
        { done: `Session of ${username} revoked` },
      ),
    );
  }

  render() {
    const { users } = this;
    if (!users) return html`${this.notices()}${this.loading('Loading the users')}`;
    const isSystem = this.tenant === 'system';
    return html`${this.notices()} ${this.usersSection(users)}
    ${this.grants.length === 0 ? nothing : this.grantsSection()} ${isSystem ? nothing : this.rolesSection()}
    ${this.keysSection()} ${this.sessionsSection()}
    ${isSystem ? html`<q-shared-cas .session=${this.session}></q-shared-cas>` : html`<q-etcd .session=${this.session} .tenant=${this.tenant}></q-etcd>`}
    ${this.dialog()}`;
  }

  /** Controls that change something are hidden while the browser is read-only. @param {unknown} controls */
  changing(controls) {
    return this.session.isReadOnly() ? nothing : controls;
  }

  /**
   * @param {string} id
   * @param {string} words
   * @param {number} number
   * @param {unknown} action
   * @param {unknown} content
   */
  section(id, words, number, action, content) {
    return html`<section>
      <div class="section-head">
        <h2 id=${id}>${words} <span class="number">${count(number)}</span></h2>
        ${this.changing(action)}
      </div>
      ${content}
    </section>`;
  }

  /** @param {User[]} users */
  usersSection(users) {
    // For staff, this section is only a part of the tenant's page.
    const create = html`<button class=${this.tenant ? '' : 'primary'} @click=${() => this.addUser()}>
      Create a user…
    </button>`;
    const list = table(
      'users',
      [
        [
          'User',
          (user) =>
            html`${withName(user.username, user.display_name)}${user.service_account ? html`<small class="sub">Service account</small>` : nothing}`,
        ],
        [
          'Roles',
          (user) => (isExternal(user.username) ? 'from single sign-on' : user.roles.join(', ') || 'none'),
          'whole',
        ],
        ['State', userState],
        ['Created', (user) => (user.created_at ? dateTime(user.created_at) : '–')],
        ['Actions', (user) => this.changing(this.userActions(user)), 'actions'],
      ],
      users,
      { isDim: (user) => user.disabled, key: (user) => user.username },
    );
    return this.section('users', 'Users', users.length, create, list);
  }

  grantsSection() {
    const list = table(
      'grants',
      [
        ['Users with', (grant) => `${grant.claim} = ${grant.value}`, 'whole'],
        ['Issuer', (grant) => grant.issuer],
        ['Roles', (grant) => grant.roles.join(', '), 'whole'],
      ],
      this.grants,
    );
    const form = html`<form class="inline" @submit=${this.disableByName}>
      <label
        >Single sign-on user
        <input
          name="user"
          required
          pattern="[^:]+:.+"
          placeholder="${this.grants[0].issuer}:NAME"
          title="The issuer's name, a colon, and the user's id, as the sessions show it"
          autocomplete="off"
          autocapitalize="none"
          spellcheck="false"
      /></label>
      <button>Disable this user…</button>
    </form>`;
    const content = html`<p class="sub">
        Users who match a grant can sign in without being listed above. Cluster administrators manage the grants.
      </p>
      ${list} ${this.changing(form)}`;
    return this.section('grants', 'Single sign-on grants', this.grants.length, nothing, content);
  }

  rolesSection() {
    const create = html`<button @click=${() => this.addRole()}>Create a role…</button>`;
    const actions = (/** @type {Role} */ role) =>
      html`${rowButton('Edit', role.name, () => this.editRole(role))}
      ${rowButton('Delete', role.name, () => this.deleteRole(role))}`;
    const list = table(
      'roles',
      [
        ['Role', (role) => role.name],
        ['Allows', (role) => role.grants.map((grant) => html`<div>${grantText(grant)}</div>`), 'whole'],
        ['Actions', (role) => this.changing(actions(role)), 'actions'],
      ],
      this.roles,
    );
    const none = html`<p class="empty">No custom roles. The built-in roles are owner, writer, reader and backup.</p>`;
    return this.section('roles', 'Custom roles', this.roles.length, create, this.roles.length > 0 ? list : none);
  }

  keysSection() {
    const create = html`<button @click=${() => this.addKey()}>Create an API key…</button>`;
    const list = table(
      'api-keys',
      [
        ['Name', (key) => key.name],
        ['ID', (key) => html`<code>${key.id}</code>`],
        ['User', (key) => key.username],
        ['Expires', expiryCell],
        ['Last used', (key) => (key.last_used_at ? dateTime(key.last_used_at) : 'never')],
        ['Actions', (key) => this.changing(rowButton('Revoke', key.name, () => this.revokeKey(key))), 'actions'],
      ],
      this.keys,
      { key: (key) => key.id },
    );
    const none = html`<p class="empty">No API keys yet. Applications use them to sign in.</p>`;
    return this.section('api-keys', 'API keys', this.keys.length, create, this.keys.length > 0 ? list : none);
  }

  sessionsSection() {
    const list = table(
      'sessions',
      [
        ['User', (one) => html`${withName(one.username, one.display_name)}${one.current ? ' (you)' : ''}`],
        ['Address', (one) => one.address ?? '–'],
        ['Last seen', (one) => (one.renewed_at ? dateTime(one.renewed_at) : '–')],
        ['Actions', (one) => this.changing(this.sessionActions(one)), 'actions'],
      ],
      this.sessions.toSorted((a, b) => Date.parse(b.renewed_at ?? '') - Date.parse(a.renewed_at ?? '') || 0),
      { key: (one) => one.id },
    );
    const none = html`<p class="empty">Nobody is signed in.</p>`;
    return this.section(
      'sessions',
      'Active sessions',
      this.sessions.length,
      nothing,
      this.sessions.length > 0 ? list : none,
    );
  }

  /** @param {Api['Session']} one */
  sessionActions(one) {
    if (one.current) return nothing;
    const { username } = one;
    const mayDisable = isExternal(username) && !this.isOwn(one);
    return html`${rowButton('Sign out', username, () => this.signOut(one))}
    ${mayDisable ? rowButton('Disable', username, () => this.setDisabled(username, true)) : nothing}`;
  }
}

/** @param {string} verb @param {string} name of the row @param {() => void} act */
function rowButton(verb, name, act) {
  return html`<button class="small" aria-label="${verb} ${name}" @click=${act}>${verb}…</button>`;
}

/** @param {User} user */
function userState(user) {
  if (user.disabled) return 'Disabled';
  return user.one_time_password_until ? 'Must set a password' : 'Active';
}

customElements.define('q-access', Access);
