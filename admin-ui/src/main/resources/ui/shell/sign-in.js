// @ts-check
// Signing in: as a page of its own, or over the page when the session has expired, so that nobody loses their place.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { asApiError, request } from '../api/api.js';
import { startSignOn, tenantChoices } from '../api/sign-on.js';
import { icon, mark } from '../components/icons.js';

const TENANT_KEY = 'quorate.tenant';

/** @param {import('../api/api.js').ApiError} problem */
function reasonOf({ code, status, message }) {
  if (code === 'password_change_needed') return 'That was a one-time password. Choose a new password.';
  if (status === 401) return 'Tenant, user name or password is wrong.';
  if (status === 429) return 'Too many sign-in attempts. Try again in 30 seconds.';
  return message;
}

class SignIn extends LitElement {
  static properties = {
    session: { attribute: false },
    user: { attribute: false },
    problem: { state: true },
    busy: { state: true },
    choosing: { state: true },
    issuers: { state: true },
  };

  constructor() {
    super();
    /** @type {import('../api/session.js').Session} */
    this.session;
    /** Whose session expired, when one did. @type {import('../api/session.js').User | null} */
    this.user = null;
    /** @type {import('../api/api.js').ApiError | null} */
    this.problem = null;
    this.busy = false;
    /** Whether the password was a one-time one, so that another one is wanted. */
    this.choosing = false;
    /** Those that offer single sign-on. @type {string[]} */
    this.issuers = [];
  }

  createRenderRoot() {
    return this;
  }

  firstUpdated() {
    const field = this.user ? 'password' : localStorage.getItem(TENANT_KEY) ? 'username' : 'tenant';
    /** @type {HTMLInputElement | null} */ (this.querySelector(`[name=${field}]`))?.focus();
    if (!this.user) this.askGateway(async () => (this.issuers = (await request('GET', '/v1/auth/sso')).issuers));
  }

  /** Runs a request of single sign-on, and shows its error. @param {() => Promise<unknown>} send */
  async askGateway(send) {
    try {
      await send();
    } catch (failure) {
      this.problem = asApiError(failure);
    }
  }

  providers() {
    /** @type {(words: string, issuer: string, tenant?: string) => unknown} */
    const button = (words, issuer, tenant) =>
      html`<button type="button" @click=${() => this.askGateway(() => startSignOn(issuer, tenant))}>${words}</button>`;
    const own = this.session.issuer();
    if (this.user) return own ? button(`Sign in with ${own}`, own, this.user.tenant) : nothing;
    const problem = this.session.signOnProblem;
    const choices = tenantChoices(problem);
    return html`${
      choices.length > 0
        ? html`<p role="status">Your account has access to several tenants.</p>
            ${choices.map(({ issuer, tenant }) => button(`Open ${tenant}`, issuer, tenant))}`
        : html`${
            problem
              ? html`<div role="alert" class="notice bad">${icon('stop')}<span>${problem.message}</span></div>`
              : nothing
          }
          ${this.issuers.map((issuer) => button(`Sign in with ${issuer}`, issuer))}`
    }
    ${this.issuers.length > 0 ? html`<p class="sub">Or sign in with a password:</p>` : nothing}`;
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  async submit(event) {
    event.preventDefault();
    const form = event.currentTarget;
    const field = (/** @type {string} */ name) => /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
    this.busy = true;
    this.problem = null;
    try {
      const claimed = /** @type {const} */ ([field('tenant').value, field('username').value, field('password').value]);
      if (this.choosing) await this.session.choosePassword(...claimed, field('chosen').value);
      else await this.session.signIn(...claimed);
      localStorage.setItem(TENANT_KEY, claimed[0]);
    } catch (failure) {
      this.problem = asApiError(failure);
      if (this.problem.code === 'password_change_needed' || this.problem.code === 'weak_password') {
        this.choosing = true;
        await this.updateComplete;
        field('chosen').focus();
        return;
      }
      field('password').value = '';
      field('password').focus();
    } finally {
      this.busy = false;
    }
  }

  render() {
    const again = this.user;
    return html`<form class="sign-in" @submit=${this.submit}>
      <div class="sign-in-head">
        ${mark()}
        <h1 id=${again ? 'renewal-title' : 'sign-in-title'}>
          ${again ? 'Your session has ended' : 'Sign in to Quorate'}
        </h1>
        <p>
          ${again ? 'Sign in again to continue.' : 'Enter your team\'s tenant, or "system" to operate the cluster.'}
        </p>
      </div>
      ${this.problem ? this.refusal(this.problem) : html`<div role="alert"></div>`} ${this.providers()}
      ${this.session.issuer() ? nothing : this.passwordFields()}
      ${
        again
          ? html`<button type="button" class="quiet" @click=${() => this.session.signOut()}>Sign out instead</button>`
          : nothing
      }
    </form>`;
  }

  passwordFields() {
    const again = this.user;
    return html`<label
        >Tenant
        <input
          name="tenant"
          .defaultValue=${again?.tenant ?? localStorage.getItem(TENANT_KEY) ?? ''}
          required
          maxlength="64"
          autocomplete="organization"
          autocapitalize="none"
          spellcheck="false"
          ?readonly=${!!again}
        />
      </label>
      <label
        >User name
        <input
          name="username"
          .defaultValue=${again?.subject ?? ''}
          required
          maxlength="128"
          autocomplete="username"
          autocapitalize="none"
          spellcheck="false"
          ?readonly=${!!again}
        />
      </label>
      <label
        >Password
        <input name="password" type="password" required maxlength="1024" autocomplete="current-password" />
      </label>
      ${
        this.choosing
          ? html`<label
              >New password
              <input
                name="chosen"
                type="password"
                required
                minlength="10"
                maxlength="1024"
                autocomplete="new-password"
              />
            </label>`
          : nothing
      }
      <button class="primary" ?disabled=${this.busy}>${this.busy ? 'Signing in…' : 'Sign in'}</button>`;
  }

  /** @param {import('../api/api.js').ApiError} problem */
  refusal(problem) {
    return html`<div role="alert" class="notice bad">
      ${icon('stop')}<span
        >${reasonOf(problem)}
        ${problem.requestId ? html`<span class="request-id">Request <code>${problem.requestId}</code></span>` : nothing}
      </span>
    </div>`;
  }
}

customElements.define('q-sign-in', SignIn);
