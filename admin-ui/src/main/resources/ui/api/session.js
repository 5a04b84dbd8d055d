// @ts-check
// Who is signed in. The session slides while the page is open, up to the end that the gateway has set for it.

import { ROOT } from './address.js';
import { ApiError, asApiError, onExpired, request } from './api.js';
import { finishSignOn, requireLogin } from './sign-on.js';

/** @typedef {Reply<'POST', '/ui/session'>} SignedIn */
/** @typedef {Pick<SignedIn, 'subject' | 'tenant' | 'roles' | 'cluster'>} User */
/**
 * @typedef {{title: string, use: string, text: string, facts?: string[]}} Secret a password, an API key or a token that
 *   the gateway returns only once; `facts` are lines to pass on with it
 */

const MIN_RETRY_MS = 1_000;
const MAX_RETRY_MS = 30_000;
const SIGN_OUT_RETRY_MS = 2_000;
const OPERATORS = ['admin', 'operator'];
const SNAPSHOTTERS = ['admin', 'operator', 'backup'];
const READ_ONLY_KEY = 'quorate.read-only';

/**
 * Set from a sign-out to the next sign-in. Only the gateway can delete the cookie, and it may be unreachable, so no tab
 * uses the cookie meanwhile.
 */
const SIGNED_OUT_KEY = 'quorate.signed-out';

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
    // Tabs share the cookie. A message has a new session, or null for a sign-out.
    this.tabs = new BroadcastChannel('quorate.sign-in');
    this.tabs.onmessage = ({ data }) => {
      if (!data) this.clear();
      else if (this.user) this.adopt(data);
      else this.begin(data);
    };
  }

  /** Learns from the cookie, if there is one, who is signed in. */
  async load() {
    try {
      const started = await finishSignOn();
      if (started) {
        this.announce(started);
        return;
      }
    } catch (failure) {
      this.signOnProblem = asApiError(failure);
    }
    try {
      if (localStorage.getItem(SIGNED_OUT_KEY)) return await this.end();
      const answer = await request('GET', '/ui/session');
      if (localStorage.getItem(SIGNED_OUT_KEY)) return this.clear();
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
    this.announce(await request('POST', '/ui/session', { tenant, username, password, new_password: chosen }));
  }

  /** Begins a session in all tabs. @param {SignedIn} answer the response to a sign-in */
  announce(answer) {
    localStorage.removeItem(SIGNED_OUT_KEY);
    this.tabs.postMessage(answer);
    this.begin(answer);
  }

  /** @param {SignedIn} answer the response to a sign-in */
  begin(answer) {
    this.signedInAt = performance.now();
    this.problem = this.signOnProblem = null;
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
      const answer = await change;
      if (!this.user) return;
      this.tabs.postMessage(answer);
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
      const answer = await this.renewal;
      return this.user !== null && this.adopt(answer);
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
    this.secret = this.user && secret;
    this.changed();
  }

  /** Clears all tabs first, because the gateway may not respond. */
  async signOut() {
    const issuer = this.issuer();
    if (issuer) requireLogin(issuer);
    localStorage.setItem(SIGNED_OUT_KEY, 'yes');
    this.tabs.postMessage(null);
    this.clear();
    // A new sign-in must wait, because the response would delete its cookie.
    this.known = false;
    await this.end();
  }

  /** Drops this tab's session. The event `signed-out` makes other modules drop what they keep of it. */
  clear() {
    clearTimeout(this.timer);
    this.user = this.secret = this.problem = null;
    this.expired = this.isDisplaced = false;
    this.known = true;
    this.displayName = '';
    this.tenants = [];
    window.dispatchEvent(new Event('signed-out'));
    this.changed();
  }

  /** Makes the gateway revoke the session and delete the cookie. Retries until it has, or until the next sign-in. */
  async end() {
    clearTimeout(this.timer);
    try {
      await request('DELETE', '/ui/session');
      this.problem = null;
      this.known = true;
    } catch (failure) {
      const { status, code, message, requestId } = asApiError(failure);
      if (this.user) return;
      this.problem = new ApiError(status, code, `This browser is signed out. ${message}`, requestId);
      this.timer = setTimeout(() => this.load(), SIGN_OUT_RETRY_MS);
    }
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
    if (!this.user || (this.isDisplaced && !this.secret)) return false;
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
    if (!this.user) return;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.refresh(), ms);
  }

  async refresh() {
    await this.cookieChange;
    const sentAt = performance.now();
    try {
      const answer = await request('POST', '/ui/session/refresh');
      if (!this.user) return; // signed out meanwhile
      this.user = answer;
      this.refreshBefore(answer.expires_in);
      this.loadTenants();
    } catch (failure) {
      if (asApiError(failure).status === 401) {
        if (!(await this.isReplacedSince(sentAt))) this.expired = this.user !== null;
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
