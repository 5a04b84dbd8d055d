// @ts-check
// The dialog that creates an API key, for an existing user or together with a new service account.

import { ifMatchKnown, request } from '../api/api.js';
import { curl, options, quoted } from '../api/commands.js';

/** Not the name of any user who can have a key. */
const NEW_ACCOUNT = ':new';

const LIFETIMES = [
  ['7d', '7 days'],
  ['30d', '30 days'],
  ['90d', '90 days'],
  ['365d', '1 year'],
  ['never', 'Never'],
];

/** @param {Api['User'][]} users */
function userChoices(users) {
  return [
    ['', 'Choose a user…'],
    [NEW_ACCOUNT, 'New service account…'],
    ...users.filter((user) => user.service_account).map(({ username }) => [username, `${username} (service account)`]),
    ...users.filter((user) => !user.service_account).map(({ username }) => [username, username]),
  ];
}

/**
 * The bodies of the requests; `account` is null for an existing user.
 * @param {import('../components/change.js').Members} members
 */
function bodies({ name = 'NAME', username = 'USER', account = 'ACCOUNT', roles = [], expires_in }) {
  const isNew = username === NEW_ACCOUNT;
  return {
    account: isNew ? { username: account, roles, service_account: true } : null,
    key: { name, username: isNew ? account : username, expires_in },
  };
}

/** @param {unknown} user a response */
const etagOf = (user) => /** @type {Api['User']} */ (user).etag;

/**
 * @param {{path: (path: string) => string, of: () => string, load: () => Promise<void>}} page
 * @param {Api['User'][]} users those who can have a key
 * @param {import('../components/change.js').Field} rolesField
 * @returns {import('../components/change.js').Action}
 */
export function createKeyAction(page, users, rolesField) {
  /** The account of an attempt whose key was rejected, which the next attempt must not create again. */
  let created = '';
  /** @type {string | null | undefined} */
  let etag;
  return {
    title: 'Create an API key',
    act: 'Create an API key',
    done: (key) => `API key ${key.name} created`,
    effect: 'An API key has the roles of its user. Give each application a service account of its own.',
    method: 'POST',
    path: page.path('api-keys'),
    fields: [
      { label: 'Key name', member: 'name', hint: 'nightly import', required: true },
      {
        label: 'User',
        member: 'username',
        required: true,
        choices: userChoices(users),
        dependents: (username) =>
          username === NEW_ACCOUNT
            ? [{ label: 'Service account name', member: 'account', required: true }, rolesField]
            : [],
      },
      { label: 'Expires after', member: 'expires_in', value: '90d', choices: LIFETIMES },
    ],
    warning: ({ username, roles }) => {
      if (username === NEW_ACCOUNT) return roles ? '' : 'Without a role, the key can only sign in.';
      const person = users.find((user) => user.username === username && !user.service_account);
      return person ? `The key acts as ${username}, with the roles: ${person.roles.join(', ') || 'none'}.` : '';
    },
    send: async (members) => {
      const { account, key } = bodies(members);
      if (account?.username === created) {
        const path = page.path(`users/${encodeURIComponent(created)}`);
        etag = etagOf(await request('PATCH', path, { roles: account.roles }, ifMatchKnown(etag)));
      } else if (account) {
        etag = etagOf(await request('POST', page.path('users'), account));
        created = account.username;
        await page.load();
      }
      return request('POST', page.path('api-keys'), key);
    },
    cli: (members) => {
      const { account, key } = bodies(members);
      const ofKey = `api-key create ${quoted(key.name)}${options({ user: key.username, expires_in: key.expires_in })}${page.of()}`;
      if (!account) return ofKey;
      return `user create ${quoted(account.username)} --service-account${options({ role: account.roles })}${page.of()} && quorate ${ofKey}`;
    },
    curl: (members) => {
      const { account, key } = bodies(members);
      const ofKey = curl('POST', page.path('api-keys'), key);
      return account ? `${curl('POST', page.path('users'), account)} && ${ofKey}` : ofKey;
    },
  };
}
