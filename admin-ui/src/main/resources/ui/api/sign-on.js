// @ts-check
// Single sign-on. The browser visits the identity provider, and returns to /ui/callback. Meanwhile, only this tab knows
// the verifier.

import { ROOT } from './address.js';
import { ApiError, asApiError, request } from './api.js';

const PENDING_KEY = 'quorate.sign-on';
const LOGIN_KEY = 'quorate.require-login.';
const CALLBACK = `${ROOT}/ui/callback`;

/** @type {{issuer: string, tenant?: string, verifier: string, state: string, page: string} | null} */
const pending = JSON.parse(sessionStorage.getItem(PENDING_KEY) ?? 'null');

// This runs before the app reads its address, and takes the code out of the browser's history.
let response = location.pathname === CALLBACK ? new URLSearchParams(location.search) : null;
if (response) {
  sessionStorage.removeItem(PENDING_KEY);
  history.replaceState(null, '', pending?.page ?? `${ROOT}/ui/`);
}

/**
 * Makes the provider show its login page at the next sign-in. Its own session would sign the same account in again.
 * @param {string} issuer
 */
export function requireLogin(issuer) {
  localStorage.setItem(LOGIN_KEY + issuer, 'yes');
}

/** Leaves the page for the provider. @param {string} issuer @param {string} [tenant] */
export async function startSignOn(issuer, tenant) {
  const started = await request('POST', '/v1/auth/sso/start', { issuer, redirect_uri: location.origin + CALLBACK });
  const page = location.pathname + location.search;
  sessionStorage.setItem(
    PENDING_KEY,
    JSON.stringify({ issuer, tenant, verifier: started.code_verifier, state: started.state, page }),
  );
  location.assign(started.url + (localStorage.getItem(LOGIN_KEY + issuer) ? '&prompt=login' : ''));
}

/** Starts and returns the session if the provider has just redirected here, and otherwise returns null. */
export async function finishSignOn() {
  if (!response) return null;
  const { code, state, iss, error, error_description: reason } = Object.fromEntries(response);
  response = null;
  if (!pending || state !== pending.state) {
    throw new ApiError(401, 'unauthenticated', 'That response belongs to another sign-in. Sign in again.', '');
  }
  if (error) {
    requireLogin(pending.issuer);
    throw new ApiError(401, 'unauthenticated', `The provider has rejected the sign-in: ${reason ?? error}`, '');
  }
  const { issuer, tenant, verifier } = pending;
  localStorage.removeItem(LOGIN_KEY + issuer);
  return request('POST', '/ui/session/sso', {
    issuer,
    tenant,
    code,
    state,
    iss,
    code_verifier: verifier,
    redirect_uri: location.origin + CALLBACK,
  }).catch((failure) => {
    if (tenantChoices(asApiError(failure)).length === 0) requireLogin(issuer);
    throw failure;
  });
}

/** The choices of a user who has access to several tenants. @param {ApiError | null} problem of the sign-on */
export function tenantChoices(problem) {
  const tenants = problem?.message.match(/must be one of ([a-z0-9, -]+)/)?.[1].split(', ') ?? [];
  return tenants.map((tenant) => ({ issuer: pending?.issuer ?? '', tenant }));
}
