// @ts-check
// The dialog in which the signed-in user changes their own password.

import { html, nothing } from '../vendor/lit/index.js';
import { ApiError } from '../api/api.js';
import { Dialog } from '../components/dialog.js';
import { icon } from '../components/icons.js';
import { refusal } from '../components/parts.js';
import { asApiError } from '../api/session.js';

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

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  async submit(event) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const [current, chosen, repeated] = ['current', 'chosen', 'repeated'].map((name) => String(form.get(name)));
    const { user } = this.session;
    this.problem = chosen === repeated ? null : new ApiError(400, 'invalid_argument', 'The new passwords differ.', '');
    if (this.problem || !user) return;
    this.busy = true;
    try {
      await this.session.choosePassword(user.tenant, user.subject, current, chosen);
      this.isDone = true;
    } catch (failure) {
      const problem = asApiError(failure);
      this.problem = problem.status === 401 ? new ApiError(401, problem.code, 'The current password is wrong.', problem.requestId) : problem;
    } finally {
      this.busy = false;
    }
  }

  render() {
    return html`<dialog class="confirm" aria-labelledby="password-title" @close=${() => this.dispatchEvent(new Event('closed'))}
      @cancel=${(/** @type {Event} */ event) => this.busy && event.preventDefault()}>
      <form @submit=${this.submit}>
        <h2 id="password-title">Change password</h2>
        <div role="status">${this.isDone ? html`<p class="notice ok">${icon('check')}<span>Your password is changed.</span></p>`
          : html`<div class="plan">You stay signed in here. Your other sessions end, including those of the CLI.</div>`}</div>
        ${this.problem ? refusal(this.problem) : nothing}
        ${this.isDone ? nothing : this.fields()}
        <div class="buttons">
          <button type="button" ?disabled=${this.busy} @click=${() => this.close()}>${this.isDone ? 'Close' : 'Cancel'}</button>
          ${this.isDone ? nothing : html`<button class="primary" ?disabled=${this.busy}>Change password</button>`}
        </div>
      </form>
    </dialog>`;
  }

  fields() {
    return html`<label>Current password
        <input name="current" type="password" required maxlength="1024" autocomplete="current-password"></label>
      <label>New password
        <input name="chosen" type="password" required minlength="10" maxlength="1024" autocomplete="new-password"></label>
      <label>Repeat the new password
        <input name="repeated" type="password" required maxlength="1024" autocomplete="new-password"></label>`;
  }
}

customElements.define('q-password', PasswordDialog);
