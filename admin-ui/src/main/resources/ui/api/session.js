// @ts-check
// Who is signed in. The session slides while the page is open, up to the end that the gateway has set for it.

import { ROOT } from './address.js';
import { ApiError, asApiError, onExpired, request } from './api.js';
import { clearNames } from './names.js';
import { finishSignOn, requireLogin } from './sign-on.js';

/** @typedef {Reply<'POST', '/ui/session'>} SignedIn */
/** @typedef {Pick<SignedIn, 'subject' | 'tenant' | 'roles' | 'cluster'>} User */
/**
 * @typedef {{title: string, use: string, text: string, facts?: string[]}} Secret a password, an API key or a token that
 *   the gateway returns only once; `facts` are lines to pass on with it
 */

const MIN_RETRY_MS = 1_000;
const MAX_RETRY_MS = 30_000;
const OPERATORS = ['admin', 'operator'];
const SNAPSHOTTERS = ['admin', 'operator', 'backup'];
const READ_ONLY_KEY = 'quorate.read-only';

/** Emits `change`. `expired` means: someone was signed in, and must be again before anything else works. */
export class Session extends EventTarget {
  constructor() {
    super();
    /** @type {User | null} */
    this.user = null;
    this.known = false;
    this.expired = false;
    /** @type {ApiError | null} */
    this.problem = null;
    /** Why single sign-on has failed. @type {ApiError | null} */
    this.signOnProblem = null;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    this.timer = undefined;
    /** How long the cookie had left when this page got or found it. */
    this.lifetimeMs = 0;
    /** The `performance.now()` of the last sign-in in any tab. */
    this.signedInAt = 0;
    /** Resolves when no change of the password or the tenant is in flight. @type {Promise<unknown>} */
    this.cookieChange = Promise.resolve();
    /** It is kept here, because a page can be replaced at any time. @type {Secret | null} */
    this.secret = null;
    /** Whether another tab has signed in as another user. */
    this.isDisplaced = false;
    /** The tenants that a user of single sign-on can switch to. @type {string[]} */
    this.tenants = [];
    /** What the provider calls a user of single sign-on. */
    this.displayName = '';
    /** The renewal of a revoked cookie that is in flight. @type {Promise<SignedIn> | null} */
    this.renewal = null;
    onExpired((sentAt) => this.renewInPlace(sentAt));
    // Tabs share the cookie.
    this.tabs = new BroadcastChannel('quorate.sign-in');
    this.tabs.onmessage = ({ data }) => this.user && this.adopt(data);
  }

  /** Learns from the cookie, if there is one, who is signed in. */
  async load() {
    try {
      const started = await finishSignOn();
      if (started) {
        this.tabs.postMessage(started);
        this.begin(started);
        return;
      }
    } catch (failure) {
      this.signOnProblem = asApiError(failure);
    }
    try {
      const answer = await request('GET', '/ui/session');
      this.problem = null;
      this.known = true;
      this.user = answer.signed_in ? answer : null;
      this.tenants = (answer.signed_in && answer.tenants) || [];
      this.displayName = (answer.signed_in && answer.display_name) || '';
      if (answer.signed_in) {
        // This depends on the browser's clock, so an early refresh gets the exact lifetime.
        this.lifetimeMs = Date.parse(answer.expires_at) - Date.now();
        this.refreshSoon();
      }
    } catch (failure) {
      this.problem = asApiError(failure);
    }
    this.changed();
  }

  /**
   * @param {string} tenant
   * @param {string} username
   * @param {string} password
   * @param {string} [chosen] a new password
   */
  async signIn(tenant, username, password, chosen) {
    const answer = await request('POST', '/ui/session', { tenant, username, password, new_password: chosen });
    this.tabs.postMessage(answer);
    this.begin(answer);
  }

  /** @param {SignedIn} answer the response to a sign-in */
  begin(answer) {
    this.signedInAt = performance.now();
    this.signOnProblem = null;
    this.user = answer;
    this.known = true;
    this.expired = false;
    this.refreshBefore(answer.expires_in);
    if (!this.issuer()) this.tenants = [];
    this.changed();
    this.loadTenants();
  }

  async loadTenants() {
    if (!this.issuer()) return;
    try {
      const answer = await request('GET', '/ui/session');
      if (answer.signed_in && answer.tenants && answer.subject === this.user?.subject) {
        this.tenants = answer.tenants;
        this.displayName = answer.display_name ?? '';
      }
    } catch (failure) {
      asApiError(failure); // The list stays as it is, and the next refresh reads it again.
    }
    this.changed();
  }

  /**
   * Replaces the session in all tabs. The page is loaded again, because all that it shows is the old tenant's.
   * @param {string} tenant
   */
  async switchTo(tenant) {
    clearTimeout(this.timer);
    const sentAt = performance.now();
    const send = () => request('POST', '/ui/session/switch', { tenant });
    const change = send().catch(async (failure) => {
      if (asApiError(failure).status === 401 && (await this.renewCookie(sentAt))) return send();
      throw failure;
    });
    this.cookieChange = Promise.allSettled([change]);
    try {
      this.tabs.postMessage(await change);
      this.cookieChange = new Promise(() => {}); // No request of this page may be repeated in the new tenant.
    } catch (failure) {
      this.refreshSoon();
      throw failure;
    }
    location.assign(`${ROOT}/ui/`);
  }

  /**
   * A change of grants revokes cookies whose sessions continue.
   * @param {number} sentAt
   * @returns {Promise<boolean>} whether there is a new one
   */
  async renewCookie(sentAt) {
    if (this.signedInAt > sentAt) return true;
    try {
      this.renewal ??= request('POST', '/ui/session/refresh').finally(() => (this.renewal = null));
      return this.adopt(await this.renewal);
    } catch (failure) {
      asApiError(failure); // The caller asks for a new sign-in.
      return false;
    }
  }

  /**
   * Takes over a new cookie, unless it is another user's or tenant's: this page would then show one tenant and change
   * another.
   * @param {SignedIn} answer
   */
  adopt(answer) {
    this.isDisplaced = answer.tenant !== this.user?.tenant || answer.subject !== this.user.subject;
    if (this.isDisplaced) this.changed();
    else this.begin(answer);
    return !this.isDisplaced;
  }

  /**
   * Replaces the current or a one-time password. That ends all sessions of the user, and this browser gets a new one.
   * @param {string} tenant @param {string} username @param {string} password @param {string} chosen
   */
  async choosePassword(tenant, username, password, chosen) {
    const change = this.signIn(tenant, username, password, chosen);
    this.cookieChange = Promise.allSettled([change]);
    await change;
  }

  /**
   * Whether a request had the cookie of an earlier sign-in, so that its rejection does not count.
   * @param {number} sentAt
   */
  async isReplacedSince(sentAt) {
    await this.cookieChange;
    return this.signedInAt > sentAt;
  }

  /** @param {Secret | null} secret null when the user has saved it */
  showSecret(secret) {
    this.secret = secret;
    this.changed();
  }

  async signOut() {
    await request('DELETE', '/ui/session');
    const issuer = this.issuer();
    if (issuer) requireLogin(issuer);
    clearNames();
    this.displayName = '';
    clearTimeout(this.timer);
    this.user = null;
    this.expired = false;
    this.changed();
  }

  /**
   * Asks for the password over the page. Resolves when that was given, or not.
   * @param {number} sentAt
   * @returns {Promise<boolean>}
   */
  async renewInPlace(sentAt) {
    if (await this.isReplacedSince(sentAt)) return true;
    if (!this.user) return false;
    if (this.issuer() && !this.expired && (await this.renewCookie(sentAt))) return true;
    if (this.isDisplaced && !this.secret) return false;
    this.expired = true;
    this.changed();
    return new Promise((resolve) => {
      const settled = () => {
        if (this.expired) return;
        this.removeEventListener('change', settled);
        resolve(this.user !== null);
      };
      this.addEventListener('change', settled);
    });
  }

  /** Whether this browser offers nothing that changes anything. */
  isReadOnly() {
    return localStorage.getItem(READ_ONLY_KEY) === 'yes';
  }

  switchReadOnly() {
    localStorage.setItem(READ_ONLY_KEY, this.isReadOnly() ? 'no' : 'yes');
    this.changed();
  }

  /** The issuer that has signed the user in; undefined for a user with a password. */
  issuer() {
    return this.user?.subject.match(/^([^:]+):/)?.[1];
  }

  isStaff() {
    return this.user?.tenant === 'system';
  }

  isOwner() {
    return this.has(['owner']);
  }

  mayOperate() {
    return this.mayChange(OPERATORS);
  }

  maySnapshot() {
    return this.mayChange(SNAPSHOTTERS);
  }

  /** Of the tenant's own things. */
  mayOwn() {
    return this.mayChange(['owner']);
  }

  mayAdminister() {
    return this.mayChange(['admin']);
  }

  /** Whether a built-in role gives the user all keys of a tenant, and so its usage and its leases. */
  seesTenant() {
    return this.has(['owner', 'writer', 'reader']);
  }

  /** @param {string[]} roles */
  mayChange(roles) {
    return !this.isReadOnly() && this.has(roles);
  }

  /** @param {string[]} roles */
  has(roles) {
    return this.user !== null && this.user.roles.some((role) => roles.includes(role));
  }

  /** @param {number} expiresInSeconds of a new cookie */
  refreshBefore(expiresInSeconds) {
    this.lifetimeMs = expiresInSeconds * 1_000;
    this.refreshIn((this.lifetimeMs * 2) / 3);
  }

  /** Leaves room for ten attempts in the last third of the cookie's lifetime. */
  refreshSoon() {
    this.refreshIn(Math.min(MAX_RETRY_MS, Math.max(MIN_RETRY_MS, this.lifetimeMs / 30)));
  }

  /** @param {number} ms */
  refreshIn(ms) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.refresh(), ms);
  }

  async refresh() {
    await this.cookieChange;
    const sentAt = performance.now();
    try {
      const answer = await request('POST', '/ui/session/refresh');
      this.user = answer;
      this.refreshBefore(answer.expires_in);
      this.loadTenants();
    } catch (failure) {
      if (asApiError(failure).status === 401) {
        if (!(await this.isReplacedSince(sentAt))) this.expired = true;
      } else {
        this.refreshSoon(); // the cookie is good for a while yet: try again
      }
    }
    this.changed();
  }

  changed() {
    if (this.isDisplaced && !this.secret) location.reload();
    this.dispatchEvent(new Event('change'));
  }
}
