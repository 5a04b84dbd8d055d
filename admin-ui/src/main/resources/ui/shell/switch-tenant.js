// @ts-check
// The dialog in which a user of single sign-on chooses another tenant.

import { html } from '../vendor/lit/index.js';
import { Dialog } from '../components/dialog.js';

/** Emits `closed`. */
class SwitchTenant extends Dialog {
  static properties = { ...Dialog.properties, session: { attribute: false } };

  constructor() {
    super();
    /** @type {import('../api/session.js').Session} */
    this.session;
  }

  render() {
    const { tenants, user } = this.session;
    const content = html`<div class="plan">This switches all tabs of this browser. You stay signed in.</div>
      <label
        >Tenant
        <select name="tenant">
          ${tenants.filter((name) => name !== user?.tenant).map((name) => html`<option>${name}</option>`)}
        </select></label
      >`;
    return this.frame(
      'Switch tenant',
      content,
      html`<button class="primary" ?disabled=${this.busy}>Switch</button>`,
      (form) => this.attempt(() => this.session.switchTo(String(form.get('tenant'))), true),
    );
  }
}

customElements.define('q-switch-tenant', SwitchTenant);
