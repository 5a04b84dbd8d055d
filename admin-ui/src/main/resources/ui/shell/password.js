// @ts-check
// The dialog in which the signed-in user changes their own password.

import { html, nothing } from '../vendor/lit/index.js';
import { ApiError, asApiError } from '../api/api.js';
import { Dialog } from '../components/dialog.js';
import { icon } from '../components/icons.js';

/** Emits `closed`. */
class PasswordDialog extends Dialog {
  static properties = { ...Dialog.properties, session: { attribute: false }, isDone: { state: true } };

  constructor() {
    super();
    /** @type {import('../api/session.js').Session} */
    this.session;
    this.isDone = false;
  }

  updated() {
    if (this.isDone) this.querySelector('button')?.focus();
  }

  /** @param {FormData} form */
  async submit(form) {
    const [current, chosen, repeated] = ['current', 'chosen', 'repeated'].map((name) => String(form.get(name)));
    const { user } = this.session;
    if (chosen !== repeated) throw new ApiError(400, 'invalid_argument', "The new passwords don't match.", '');
    if (!user) return;
    try {
      await this.session.choosePassword(user.tenant, user.subject, current, chosen);
      this.isDone = true;
    } catch (failure) {
      const problem = asApiError(failure);
      throw problem.status === 401
        ? new ApiError(401, problem.code, 'The current password is wrong.', problem.requestId)
        : problem;
    }
  }

  render() {
    const status = this.isDone
      ? html`<p class="notice ok">${icon('check')}<span>Password changed.</span></p>`
      : html`<div class="plan">You stay signed in here. Your other sessions end, including those of the CLI.</div>`;
    return this.frame(
      'Change password',
      html`<div role="status">${status}</div>`,
      this.isDone ? null : html`<button class="primary" ?disabled=${this.busy}>Change password</button>`,
      (form) => this.attempt(() => this.submit(form), true),
      this.isDone ? nothing : this.fields(),
    );
  }

  fields() {
    return html`<label
        >Current password
        <input name="current" type="password" required maxlength="1024" autocomplete="current-password"
      /></label>
      <label
        >New password
        <input name="chosen" type="password" required minlength="10" maxlength="1024" autocomplete="new-password"
      /></label>
      <label
        >Repeat the new password
        <input name="repeated" type="password" required maxlength="1024" autocomplete="new-password"
      /></label>`;
  }
}

customElements.define('q-password', PasswordDialog);
