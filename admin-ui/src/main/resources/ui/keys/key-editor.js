// @ts-check
// The form that edits a draft. It shows what saving would change, and whether the key has changed meanwhile.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { bytesOf, differs, label, textOf } from '../api/bytes.js';
import { checkDuration } from '../components/fields.js';
import { icon } from '../components/icons.js';
import { byAuthor } from './author.js';
import { difference, formatted, syntaxChoice, syntaxError, syntaxOf } from './values.js';
import './value-editor.js';

/** @typedef {import('./draft.js').Draft} Draft */

/** Comparing a large value after each keystroke would make typing slow. */
const LARGE_CHARACTERS = 8_000;
const COMPARE_DELAY_MS = 300;
const COUNTDOWN_MS = 1_000;

/** Emits `save` with the key in its detail, and `discard`. */
class KeyEditor extends LitElement {
  static properties = {
    current: { attribute: false },
    busy: { attribute: false },
    invalid: { state: true },
    changes: { state: true },
  };

  constructor() {
    super();
    /** @type {Draft} */
    this.draft;
    /** Empty for a new key. @type {Uint8Array} */
    this.key;
    /** @type {Uint8Array} */
    this.folder;
    /** The key as it is stored now. @type {import('./draft.js').Stored | null | undefined} */
    this.current = undefined;
    this.busy = false;
    /** The syntax error that the last attempt to save has found. */
    this.invalid = '';
    /** The rendered difference. @type {unknown} */
    this.changes = nothing;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    this.timer = undefined;
    /** @type {ReturnType<typeof setInterval> | undefined} */
    this.countdown = undefined;
  }

  createRenderRoot() {
    return this;
  }

  connectedCallback() {
    super.connectedCallback();
    this.countdown = setInterval(() => this.countDown(), COUNTDOWN_MS);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    clearInterval(this.countdown);
  }

  /** Keeps the time to live current, unless the user is in its field. */
  countDown() {
    const field = /** @type {HTMLInputElement | null} */ (this.querySelector('[name=ttl]:not(:focus)'));
    if (field && field.value !== this.draft.shownTtl()) this.requestUpdate();
  }

  firstUpdated() {
    /** @type {HTMLElement | null} */ (this.querySelector('[name=key]'))?.focus();
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('current')) this.compare();
  }

  compare() {
    const { current, draft } = this;
    if (!current) {
      this.changes = nothing;
      return;
    }
    const [from, to] = [bytesOf(current.value), draft.value()];
    this.changes = differs(from, to)
      ? html`<h3>Changes to save</h3>
          ${difference(from, to)}`
      : html`<small>The value is unchanged.</small>`;
  }

  /** @param {Parameters<Draft['change']>[0]} change */
  change(change) {
    this.draft.change(change);
    this.invalid = '';
    this.requestUpdate();
    clearTimeout(this.timer);
    if (this.draft.text.length + this.draft.start.length < LARGE_CHARACTERS) this.compare();
    else this.timer = setTimeout(() => this.compare(), COMPARE_DELAY_MS);
  }

  format() {
    const { text } = this.draft;
    const error = syntaxError(text, 'JSON');
    if (error) this.invalid = `The value is not valid JSON: ${error}`;
    else this.change({ text: formatted(text) });
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  submit(event) {
    event.preventDefault();
    if (this.hasConflict()) return;
    const { text } = this.draft;
    const form = new FormData(event.currentTarget);
    const key = form.has('key') ? bytesOf(String(form.get('key'))) : this.key;
    const syntax = this.draft.syntax ?? syntaxOf(label(key), text);
    const error = event.submitter?.dataset.anyway === undefined ? syntaxError(text, syntax) : '';
    this.invalid = error && `The value is not valid ${syntax}, and was not saved: ${error}`;
    if (!error && !this.busy) this.dispatchEvent(new CustomEvent('save', { detail: key }));
  }

  discard() {
    this.dispatchEvent(new Event('discard'));
  }

  render() {
    const { draft } = this;
    const isNew = this.key.length === 0;
    const syntax = draft.syntax ?? syntaxOf('', draft.text);
    return html`<form class="editor" ?inert=${this.busy} @submit=${this.submit}>
      ${this.conflict()}
      ${
        isNew
          ? html`<label
              >Key
              <input
                name="key"
                required
                autocomplete="off"
                autocapitalize="none"
                spellcheck="false"
                .defaultValue=${draft.name ?? textOf(this.folder) ?? ''}
                @input=${(/** @type {Event & {target: HTMLInputElement}} */ event) => this.change({ name: event.target.value })}
            /></label>`
          : nothing
      }
      <div class="section-head">
        ${syntaxChoice(['Text', 'JSON', 'YAML'], syntax, (chosen) => this.change({ syntax: chosen }))}
        ${syntax === 'JSON' ? html`<button type="button" class="small" @click=${this.format}>Format</button>` : nothing}
      </div>
      <q-value-editor
        .text=${draft.text}
        .syntax=${syntax}
        ?data-focus=${!isNew}
        @edited=${(/** @type {CustomEvent<string>} */ event) => this.change({ text: event.detail })}
      ></q-value-editor>
      ${this.layout()} ${this.changes === nothing ? nothing : html`<div>${this.changes}</div>`} ${this.ttlField()}
      ${
        this.invalid
          ? html`<p role="alert" class="notice warn">${icon('warn')}<span>${this.invalid}</span></p>`
          : nothing
      }
      <div class="maker">
        <button class="primary" ?disabled=${this.busy || this.hasConflict()}>Save</button>
        <button type="button" @click=${this.discard}>Cancel</button>
        ${this.invalid ? html`<button data-anyway ?disabled=${this.hasConflict()}>Save anyway</button>` : nothing}
      </div>
    </form>`;
  }

  layout() {
    const { isReformatted, layout, keepsLayout } = this.draft;
    if (!isReformatted) return nothing;
    if (!layout) return html`<small>If you change the value, it is stored with the indentation shown here.</small>`;
    return html`<label class="check"
      ><input type="checkbox" .checked=${keepsLayout} @change=${() => this.change({ keepsLayout: !keepsLayout })} />
      Store it ${layout.words}, as before</label
    >`;
  }

  ttlField() {
    const { base } = this.draft;
    if (base?.lease) return html`<small>The key stays attached to lease ${base.lease}, and expires with it.</small>`;
    return html`<label
      >Time to live
      <input
        name="ttl"
        autocomplete="off"
        placeholder="Such as 30 min; empty for no expiry"
        .value=${this.draft.shownTtl()}
        @input=${(/** @type {Event & {target: HTMLInputElement}} */ event) => {
          checkDuration(event);
          this.change({ ttl: event.target.value });
        }}
    /></label>`;
  }

  hasConflict() {
    const { current } = this;
    // While it saves, the change may be this editor's own.
    return !this.busy && current !== undefined && current?.mod_revision !== this.draft.base?.mod_revision;
  }

  /** @param {import('./draft.js').Stored | null | undefined} base the version that the user has agreed to replace */
  saveOver(base) {
    this.change({ base });
    this.querySelector('form')?.requestSubmit();
  }

  conflict() {
    const { current } = this;
    if (!this.hasConflict()) return nothing;
    const text = current
      ? `Somebody else has changed this key meanwhile, to revision ${current.mod_revision}${byAuthor(current.modified_by)}. Your value does not include their change, so saving it would undo that. The changes below compare your value with theirs.`
      : 'This key no longer exists. You can create it again with your value.';
    return html`<div class="conflict">
      <p role="alert" class="notice warn">${icon('warn')}<span>${text}</span></p>
      <div class="maker">
        <button type="button" class="small" @click=${() => this.saveOver(current)}>
          ${current ? 'Overwrite their change' : 'Create it again'}
        </button>
        <button type="button" class="small" @click=${this.discard}>Discard my changes</button>
      </div>
    </div>`;
  }
}

customElements.define('q-key-editor', KeyEditor);
