// @ts-check
// A tenant that its owner has restored from a backup: compares it with the present one, and copies over what is missed.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { asApiError, exchange, exchangeBy, jsonOf, request } from '../api/api.js';
import { shown } from '../api/bytes.js';
import { count, dateTime } from '../components/format.js';
import { icon } from '../components/icons.js';
import { refusal } from '../components/parts.js';
import { copyOver, differences } from './differences.js';

const SHOWN_KEYS = 20;

class Restored extends LitElement {
  static properties = {
    tenant: { attribute: false },
    session: { attribute: false },
    found: { state: true },
    words: { state: true },
    problem: { state: true },
    busy: { state: true },
    replaces: { state: true },
    needsPassword: { state: true },
  };

  constructor() {
    super();
    /** @type {Api['Tenant']} */
    this.tenant;
    /** @type {import('../api/session.js').Session} */
    this.session;
    /** @type {{missing: number, changed: number, added: number, keys: [string, string][]} | null} */
    this.found = null;
    this.words = '';
    /** @type {import('../api/api.js').ApiError | null} */
    this.problem = null;
    this.busy = false;
    /** Whether values that differ are copied, too. */
    this.replaces = false;
    /** @type {import('../api/api.js').Exchange | null} */
    this.restored = null;
    this.scope = '';
    /** Earlier versions did not record whose a copy is, so only its password opens it. */
    this.needsPassword = false;
  }

  createRenderRoot() {
    return this;
  }

  /** @param {() => Promise<void>} work */
  async run(work) {
    this.busy = true;
    this.problem = null;
    this.words = '';
    try {
      await work();
    } catch (failure) {
      this.problem = asApiError(failure);
      if (this.problem.status === 401) this.restored = null; // its token has expired
    } finally {
      this.busy = false;
    }
  }

  /** Gets access to the copy, which the session's cookie does not give. @param {FormData} form */
  async open(form) {
    const tenant = this.tenant.name;
    if (this.needsPassword) {
      const login = await request('POST', '/v1/auth/login', {
        tenant,
        username: this.session.user?.subject,
        password: form.get('password'),
      });
      return exchangeBy(async () => login.access_token);
    }
    return exchangeBy(async () => {
      try {
        const body = JSON.stringify({ tenant });
        const response = await exchange('POST', '/v1/auth/switch', {
          headers: { 'Content-Type': 'application/json' },
          body,
        });
        return /** @type {Reply<'POST', '/v1/auth/switch'>} */ (await jsonOf(response)).access_token;
      } catch (failure) {
        this.restored = null;
        this.needsPassword = [403, 404].includes(asApiError(failure).status) && !this.session.issuer();
        throw failure;
      }
    });
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  async compare(event) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    await this.run(async () => {
      this.found = null;
      this.scope = String(form.get('prefix'));
      const restored = (this.restored ??= await this.open(form));
      const found = { missing: 0, changed: 0, added: 0, keys: /** @type {[string, string][]} */ ([]) };
      for await (const { key, here, there } of differences(exchange, restored, this.scope)) {
        const kind = !here ? 'missing' : !there ? 'added' : 'changed';
        found[kind]++;
        if (found.keys.length < SHOWN_KEYS) found.keys.push([shown(key), kind]);
      }
      this.found = found;
    });
  }

  async copy() {
    const restored = this.restored;
    if (!restored) return;
    await this.run(async () => {
      const { copied, refused } = await copyOver(exchange, restored, this.scope, this.replaces);
      this.found = null;
      this.words = `${count(copied)} keys copied to ${this.session.user?.tenant}.${
        refused ? ` ${count(refused)} were written meanwhile, or rejected, and stay as they are: compare again.` : ''
      }`;
    });
  }

  render() {
    const { name, created_at, expires_at } = this.tenant;
    return html`<section aria-labelledby="restored-${name}">
      <h2 id="restored-${name}">${name}</h2>
      <p>Restored at ${dateTime(created_at)}, deleted at ${dateTime(expires_at ?? '')}.</p>
      <form class="inline" @submit=${this.compare}>
        <label
          >Keys that begin with <input name="prefix" autocomplete="off" autocapitalize="none" spellcheck="false"
        /></label>
        ${
          this.restored || !this.needsPassword
            ? nothing
            : html`<label
                >Your password <input name="password" type="password" required autocomplete="current-password"
              /></label>`
        }
        <button ?disabled=${this.busy}>Compare</button>
      </form>
      ${this.problem ? refusal(this.problem) : nothing}
      <div role="status">
        ${this.busy ? html`<p>Reading…</p>` : nothing}
        ${this.words ? html`<p class="notice ok">${icon('check')}<span>${this.words}</span></p>` : nothing}
        ${this.found ? this.outcome(this.found) : nothing}
      </div>
    </section>`;
  }

  /** @param {NonNullable<Restored['found']>} found */
  outcome(found) {
    const present = this.session.user?.tenant;
    const wanted = found.missing + (this.replaces ? found.changed : 0);
    const more = found.missing + found.changed + found.added - found.keys.length;
    return html`<p>
        ${count(found.missing)} keys are missing in ${present}, ${count(found.changed)} have other values,
        ${count(found.added)} are only there and stay. Keys with a lease are left out.
      </p>
      ${
        found.changed > 0 && this.session.mayOwn()
          ? html`<label class="check"
              ><input type="checkbox" .checked=${this.replaces} @change=${() => (this.replaces = !this.replaces)} />
              Replace present values that differ, too</label
            >`
          : nothing
      }
      ${
        wanted > 0 && this.session.mayOwn()
          ? html`<button ?disabled=${this.busy} @click=${this.copy}>Copy ${count(wanted)} keys to ${present}</button>`
          : nothing
      }
      ${
        found.keys.length > 0
          ? html`<ul>
              ${found.keys.map(([key, kind]) => html`<li><code>${key}</code> ${kind}</li>`)}
            </ul>`
          : nothing
      }
      ${more > 0 ? html`<p>And ${count(more)} more.</p>` : nothing}`;
  }
}

customElements.define('q-restored', Restored);
