// @ts-check
// Describes the secret in a response: what it is, whose it is, and how long it is valid.

import { ROOT } from '../api/address.js';
import { plural } from './format.js';

/**
 * @typedef {Partial<Pick<Api['User'], 'username' | 'one_time_password' | 'one_time_password_until'> &
 *   Pick<Api['ApiKey'], 'name' | 'api_key' | 'expires_at'> & Pick<Api['JoinToken'], 'token'>>} SecretReply
 */

const HOUR_MS = 3_600_000;

/** @param {string | null | undefined} until */
function validity(until) {
  if (!until) return 'valid until revoked';
  const hours = Math.max(1, Math.round((Date.parse(until) - Date.now()) / HOUR_MS));
  return `valid for ${hours < 24 ? plural(hours, 'hour') : plural(Math.round(hours / 24), 'day')}`;
}

/** @param {SecretReply} reply @param {string} [tenant] of the secret's user @returns {import('../api/session.js').Secret | null} */
export function secretIn(reply, tenant) {
  const url = location.origin + ROOT;
  if (reply.one_time_password) {
    return {
      title: `One-time password for ${reply.username}, ${validity(reply.one_time_password_until)}`,
      use: `Send it to ${reply.username}, who chooses a new password at the first sign-in.`,
      text: reply.one_time_password,
      facts: [`URL: ${url}/ui/`, `Tenant: ${tenant}`, `User name: ${reply.username}`],
    };
  }
  if (reply.api_key) {
    return {
      title: `API key "${reply.name}" for ${reply.username}, ${validity(reply.expires_at)}`,
      use: 'Store it where your application keeps its secrets.',
      text: reply.api_key,
      facts: [`URL: ${url}`, `Tenant: ${tenant}`],
    };
  }
  if (reply.token) {
    return {
      title: `Join token, ${validity(reply.expires_at)}`,
      use: 'Save it on each new node, in the file that join.token_file names.',
      text: reply.token,
    };
  }
  return null;
}
