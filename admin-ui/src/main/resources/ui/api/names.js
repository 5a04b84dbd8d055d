// @ts-check
// Display names of issuers' users, and names of API keys. People can choose them, so each is shown with its id.

import { asApiError, request } from './api.js';

const MAX_NAMES = 1_000;
const RETRY_MS = 30_000;

/** Undefined while it is being read, and for a user without one. @type {Map<string, string | undefined>} */
const known = new Map();

/** The elements that render again when a name arrives. @type {Set<{requestUpdate: () => void}>} */
export const nameViews = new Set();

/** @param {string} id @param {string | null} [name] */
export function withName(id, name) {
  return name ? `${name} (${id})` : id;
}

/** A user of the session's tenant, with the name once that has arrived. @param {string} id */
export function userText(id) {
  if (id.includes(':'))
    lookUp(id, async () => (await request('GET', `/v1/auth/display-name?user=${encodeURIComponent(id)}`)).display_name);
  return withName(id, known.get(id));
}

/** An API key of the session's tenant, with its name once that has arrived. @param {string} id */
export function apiKeyText(id) {
  const entry = `api-key/${id}`;
  lookUp(entry, async () => (await request('GET', `/v1/auth/api-key?id=${encodeURIComponent(id)}`)).name);
  return withName(id, known.get(entry));
}

// The next session can be another tenant's.
window.addEventListener('signed-out', () => known.clear());

/** @param {string} id @param {() => Promise<string | undefined>} read */
async function lookUp(id, read) {
  if (known.has(id) || known.size >= MAX_NAMES) return;
  known.set(id, undefined);
  try {
    known.set(id, await read());
    for (const view of nameViews) view.requestUpdate();
  } catch (failure) {
    asApiError(failure); // The id is shown alone.
    setTimeout(() => known.delete(id), RETRY_MS);
  }
}
