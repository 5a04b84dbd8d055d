// @ts-check
// What dialogs with a form have in common.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { asApiError } from '../api/api.js';
import { icon } from './icons.js';
import { refusal } from './parts.js';

/** More warnings than these scroll, and so the keyboard must reach them. */
const SHOWN_WARNINGS = 2;

/** Emits `closed`, which bubbles. */
export class Dialog extends LitElement {
  static properties = { problem: { state: true }, busy: { state: true } };

  constructor() {
    super();
    /** @type {import('../api/api.js').ApiError | null} */
    this.problem = null;
    this.busy = false;
    /** Whether the dialog stays open, because a write is in flight whose result it must show. */
    this.isWriting = false;
  }

  createRenderRoot() {
    return this;
  }

  firstUpdated() {
    this.querySelector('dialog')?.showModal();
  }

  /**
   * For a dialog that asks for a confirmation, so that Enter does not give it by accident. If the dialog scrolls, its
   * title gets the focus instead, because the button would scroll the beginning out of sight.
   */
  focusCancel() {
    const dialog = /** @type {HTMLElement} */ (this.querySelector('dialog'));
    const scrolls = dialog.scrollHeight > dialog.clientHeight;
    const target = /** @type {HTMLElement} */ (this.querySelector(scrolls ? 'h2' : '.buttons button'));
    if (scrolls) target.tabIndex = -1;
    target.focus();
    dialog.scrollTop = 0;
  }

  /** Gives the focus back to the button that opened the dialog. */
  close() {
    this.querySelector('dialog')?.close();
  }

  /** @param {string} name @param {unknown} [detail] */
  emit(name, detail) {
    this.dispatchEvent(new CustomEvent(name, { detail, bubbles: true }));
  }

  /** Does something that may fail, and shows why it did. @param {() => Promise<void>} work @param {boolean} [writes] */
  async attempt(work, writes = false) {
    this.busy = true;
    this.isWriting = writes;
    this.problem = null;
    try {
      await work();
    } catch (failure) {
      this.problem = asApiError(failure);
    } finally {
      this.busy = false;
      this.isWriting = false;
    }
  }

  /** The sentences that the user must see before confirming. They stay in sight while the content scrolls. */
  warnings() {
    return /** @type {string[]} */ ([]);
  }

  /**
   * @param {string} title @param {unknown} content @param {unknown} buttons null when the work is done
   * @param {(form: FormData) => unknown} submit @param {unknown} [rest] the content that follows the problem
   * @param {unknown} [confirmation] stays in sight with the buttons while the content scrolls
   */
  frame(title, content, buttons, submit, rest = nothing, confirmation = nothing) {
    const submitted = (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
      event.preventDefault();
      if (!this.busy && buttons) submit(new FormData(event.currentTarget));
    };
    const warnings = this.warnings();
    // It is opened again, because preventing `cancel` would stop only the first Escape.
    const closed = () => (this.isWriting ? this.querySelector('dialog')?.showModal() : this.emit('closed'));
    return html`<dialog class="confirm" aria-labelledby="dialog-title" @close=${closed}>
      <form @submit=${submitted}>
        <h2 id="dialog-title">${title}</h2>
        <div class="warnings" role="status" tabindex=${warnings.length > SHOWN_WARNINGS ? 0 : nothing}>
          ${warnings.map((warning) => html`<p class="notice warn">${icon('warn')}<span>${warning}</span></p>`)}
        </div>
        ${content} ${this.problem ? refusal(this.problem) : nothing} ${rest}
        <div class="dialog-foot">
          ${confirmation}
          <div class="buttons">
            <button type="button" ?disabled=${this.isWriting} @click=${() => this.close()}>
              ${buttons ? 'Cancel' : 'Close'}</button
            >${buttons}
          </div>
        </div>
      </form>
    </dialog>`;
  }
}
