// @ts-check
// One key: its value, and an editor that saves only if nobody else has changed the key. Each key gets a new element.

import { html, nothing } from '../vendor/lit/index.js';
import { navigate } from '../api/address.js';
import { ApiError, asApiError, request } from '../api/api.js';
import { argument, bytesOf, encodedText, escaped, label, textOf } from '../api/bytes.js';
import { curl } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { download } from '../components/download.js';
import { bytes, count, dateTime, duration } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { asCommands, skeleton } from '../components/parts.js';
import { byAuthor } from './author.js';
import { single, ttlOf } from './kv.js';
import { difference, indented, syntaxError, syntaxOf, valueView } from './values.js';
import './value-editor.js';
import './versions.js';

/**
 * @typedef {import('./kv.js').Row} Row
 * @typedef {import('./values.js').Syntax} Syntax
 * @typedef {{current: Row, mine: Uint8Array}} Conflict
 */

/**
 * Unsaved texts, each with the version that it was made from.
 * @type {Map<string, {draft: string, stored: Row | null}>}
 */
const drafts = new Map();
const MAX_DRAFTS = 20;
const MAX_EDITED = 256 << 10;

window.addEventListener('beforeunload', (event) => {
  if (drafts.size > 0) event.preventDefault();
});

/** Emits `saved` after each change. */
class Key extends Page {
  static properties = {
    ...Page.properties,
    mayWrite: { attribute: false },
    stored: { state: true },
    syntax: { state: true },
    draft: { state: true },
    invalid: { state: true },
    conflict: { state: true },
    showsHistory: { state: true },
    busy: { state: true },
  };

  constructor() {
    super();
    /** Empty for a new key. @type {Uint8Array} */
    this.key;
    /** The folder that is shown beside it. @type {Uint8Array} */
    this.folder;
    /** @type {import('../api/api.js').Exchange} */
    this.exchange;
    /** The address of that folder, with a key open or none. @type {(key?: Uint8Array) => string} */
    this.address;
    this.mayWrite = false;
    /** Null if the key does not exist. @type {Row | null | undefined} */
    this.stored = undefined;
    /** Null until it is chosen or detected. @type {Syntax | null} */
    this.syntax = null;
    /** @type {string | null} */
    this.draft = null;
    /** The syntax error that the last attempt to save has found. */
    this.invalid = '';
    /** @type {Conflict | null} */
    this.conflict = null;
    this.showsHistory = false;
    this.busy = false;
  }

  willUpdate() {
    if (!this.hasUpdated) {
      Object.assign(
        this,
        drafts.get(this.place()) ?? (this.key.length === 0 && this.mayWrite ? { draft: '', stored: null } : {}),
      );
      if (this.stored === undefined) this.load();
    }
    if (this.stored) this.syntax ??= syntaxOf(label(this.key), this.text());
  }

  firstUpdated() {
    /** @type {HTMLElement} */ (this.querySelector('[name=key]') ?? this.querySelector('h2')).focus();
  }

  /** Nobody else who signs in to this window sees a draft. */
  place() {
    return `${this.session.user?.tenant} ${this.session.user?.subject} ${escaped(this.key)}`;
  }

  /** The stored value; null if it is binary. */
  text() {
    return this.stored ? textOf(bytesOf(this.stored.value)) : '';
  }

  /** @param {string | null} draft null closes the editor */
  edit(draft) {
    this.draft = draft;
    this.invalid = '';
    drafts.delete(this.place());
    if (draft !== null && draft !== this.text()?.replaceAll('\r\n', '\n')) {
      drafts.set(this.place(), { draft, stored: this.stored ?? null });
    }
    if (drafts.size > MAX_DRAFTS) drafts.delete(/** @type {string} */ (drafts.keys().next().value));
  }

  async load() {
    // A draft of the old value must not get the revision of the new one.
    this.stored = undefined;
    this.stored = await this.attempt(() => this.read());
  }

  async read() {
    const result = await single(this.exchange, { get: { key: encodedText(this.key) } }, 'not_found');
    return result.code ? null : result;
  }

  /**
   * Writes a value if the key is still as it was read.
   * @param {Uint8Array} key @param {Uint8Array} value @param {string | undefined} ttl
   * @returns {Promise<boolean>} whether the value was written
   */
  async write(key, value, ttl) {
    const { stored } = this;
    const condition = stored ? { if_match: [stored.mod_revision] } : { if_absent: true };
    const put = { key: encodedText(key), value: encodedText(value), ttl, lease: stored?.lease, ...condition };
    this.busy = true;
    this.outcome = '';
    const revision = await this.attempt(async () => {
      const result = await single(this.exchange, { put }, 'precondition_failed');
      return result.code ? this.conflicted(value) : result.mod_revision;
    });
    if (revision) {
      this.edit(null);
      this.conflict = null;
      this.dispatchEvent(new Event('saved'));
      if (this.key.length === 0) navigate(this, this.address(key));
      else await this.load();
      this.outcome = `Saved as revision ${revision}.`;
    }
    this.busy = false;
    return !!revision;
  }

  /** @param {Uint8Array} mine */
  async conflicted(mine) {
    if (this.key.length === 0) {
      throw new ApiError(412, 'precondition_failed', 'A key with that name already exists.', '');
    }
    const current = await this.read();
    if (!current) {
      this.stored = null;
      throw new ApiError(412, 'precondition_failed', 'The key was deleted meanwhile. Save again to create it.', '');
    }
    this.conflict = { current, mine };
  }

  /** Writes an older version again, between two lines of the audit log. @param {Row} version */
  async restore(version) {
    const report = (/** @type {string} */ result) =>
      request('POST', '/admin/v1/audit/reverts', {
        keys: encodedText(this.key),
        revision: version.mod_revision,
        result,
      });
    if (this.busy) return;
    this.busy = true;
    const begun = await this.attempt(() => report('begun').then(() => true));
    this.busy = false;
    if (!begun) return;
    const written = await this.write(this.key, bytesOf(version.value), ttlOf(this.stored ?? {}));
    await report(written ? 'ok' : 'failed').catch((failure) => (this.problem ??= asApiError(failure)));
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  async save(event) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const key = form.has('key') ? bytesOf(String(form.get('key'))) : this.key;
    const text = this.draft ?? '';
    const syntax = this.syntax ?? syntaxOf(label(key), text);
    const error = event.submitter?.dataset.anyway === undefined ? syntaxError(text, syntax) : '';
    this.invalid = error && `The value is not valid ${syntax}, and was not saved: ${error}`;
    if (error || this.busy) return;
    // The editor has no carriage returns.
    const value = this.text()?.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text;
    await this.write(key, bytesOf(value), String(form.get('ttl')).trim() || undefined);
  }

  async discard() {
    this.edit(null);
    this.conflict = null;
    if (this.key.length === 0) navigate(this, this.address());
    else await this.load();
  }

  /** @param {Row} stored */
  askToDelete({ key, mod_revision: revision }) {
    this.open(
      plainAction(
        `Delete ${label(this.key)}`,
        'Its value stays in the history until the history window has passed, or longer if a rule keeps its versions.',
        'DELETE',
        `/v1/kv/${escaped(this.key)}`,
        `kv delete --if-revision ${revision} ${argument(this.key)}`,
        {
          headers: { 'If-Match': `"${revision}"` },
          send: () => single(this.exchange, { delete: { key, if_match: [revision] } }),
        },
      ),
    );
  }

  async done() {
    this.dispatchEvent(new Event('saved'));
    this.stored = null;
    this.outcome = 'Deleted.';
  }

  render() {
    const { stored, draft } = this;
    const isNew = this.key.length === 0;
    return html`<section class="key" aria-labelledby="key">
      <div class="section-head">
        <h2 id="key" tabindex="-1">${isNew ? 'New key' : label(this.key)}</h2>
        <a href=${this.address()}>Close</a>
      </div>
      ${this.notices()} ${stored === undefined && !this.problem ? skeleton('Loading the value', 2) : nothing}
      ${
        stored
          ? summary(stored)
          : stored === null && !isNew
            ? html`<p class="facts-line">This key does not exist.</p>`
            : nothing
      }
      ${this.conflict ? this.compare(this.conflict) : nothing}
      ${draft !== null ? this.editor(draft, isNew) : stored ? this.viewer(stored) : nothing}
      ${
        !isNew && draft === null && (stored === null || (stored && this.showsHistory))
          ? html`<q-versions
              .session=${this.session}
              .key=${this.key}
              .exchange=${this.exchange}
              .current=${stored}
              .mayRestore=${this.mayWrite}
              @restore=${(/** @type {CustomEvent<Row>} */ event) => this.restore(event.detail)}
            ></q-versions>`
          : nothing
      }
      ${this.dialog()}
    </section>`;
  }

  /** @param {Syntax[]} offered @param {Syntax} chosen */
  syntaxes(offered, chosen) {
    return html`<div class="segments" role="group" aria-label="Syntax">
      ${offered.map(
        (syntax) =>
          html`<button
            type="button"
            class="small"
            aria-pressed=${syntax === chosen}
            @click=${() => (this.syntax = syntax)}
          >
            ${syntax}
          </button>`,
      )}
    </div>`;
  }

  /** @param {Row} stored */
  viewer(stored) {
    const value = bytesOf(stored.value);
    const text = textOf(value);
    const syntax = text === null ? 'Hex' : (this.syntax ?? 'Text');
    // The editor would change line ends that are not all alike.
    const isEditable =
      text !== null && value.length <= MAX_EDITED && !(text.includes('\r') && /(^|[^\r])\n|\r(?!\n)/.test(text));
    return html`<div class="section-head">
        ${this.syntaxes(text === null ? ['Hex'] : ['Text', 'JSON', 'YAML', 'Hex'], syntax)}
        <div class="maker">
          ${
            this.mayWrite && isEditable
              ? html`<button
                  class="small primary"
                  ?disabled=${this.busy}
                  @click=${() => this.edit(text.replaceAll('\r\n', '\n'))}
                >
                  Edit
                </button>`
              : nothing
          }
          <button
            class="small"
            aria-expanded=${this.showsHistory}
            @click=${() => (this.showsHistory = !this.showsHistory)}
          >
            History
          </button>
          <button
            class="small"
            @click=${() => download(label(this.key).split('/').pop() || 'value', new Blob([value]))}
          >
            Download
          </button>
          ${
            this.mayWrite
              ? html`<button class="small" @click=${() => this.askToDelete(stored)}>Delete…</button>`
              : nothing
          }
        </div>
      </div>
      ${
        this.showsHistory
          ? nothing
          : html`${valueView(value, syntax)}
            ${
              this.session.isStaff()
                ? nothing
                : asCommands({
                    cli: `quorate kv get ${argument(this.key)}`,
                    curl: curl('GET', `/v1/kv/${escaped(this.key)}`),
                  })
            }`
      }`;
  }

  /** @param {string} draft @param {boolean} isNew */
  editor(draft, isNew) {
    const syntax = this.syntax ?? syntaxOf('', draft);
    const format = () => {
      const error = syntaxError(draft, 'JSON');
      if (error) this.invalid = `The value is not valid JSON: ${error}`;
      else this.edit(indented(draft));
    };
    return html`<form class="editor" ?inert=${this.busy} @submit=${this.save}>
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
                .defaultValue=${textOf(this.folder) ?? ''}
            /></label>`
          : nothing
      }
      <div class="section-head">
        ${this.syntaxes(['Text', 'JSON', 'YAML'], syntax)}
        ${syntax === 'JSON' ? html`<button type="button" class="small" @click=${format}>Format</button>` : nothing}
      </div>
      <q-value-editor
        .text=${draft}
        .syntax=${syntax}
        ?data-focus=${!isNew}
        @edited=${(/** @type {CustomEvent<string>} */ event) => this.edit(event.detail)}
      ></q-value-editor>
      <label
        >Time to live
        <input
          name="ttl"
          autocomplete="off"
          placeholder="Such as 30m; empty for no expiry"
          .defaultValue=${ttlOf(this.stored ?? {}) ?? ''}
      /></label>
      ${
        this.invalid
          ? html`<p role="alert" class="notice warn">${icon('warn')}<span>${this.invalid}</span></p>`
          : nothing
      }
      <div class="maker">
        <button class="primary" ?disabled=${this.busy}>Save</button>
        <button type="button" @click=${() => this.discard()}>Cancel</button>
        ${this.invalid ? html`<button data-anyway>Save anyway</button>` : nothing}
      </div>
    </form>`;
  }

  /** @param {Conflict} conflict */
  compare({ current, mine }) {
    const keep = () => {
      this.stored = current;
      this.conflict = null;
      this.edit(this.draft);
    };
    return html`<div role="alert" class="notice warn">
        ${icon('warn')}<span
          >Somebody else has changed this key meanwhile, to revision ${current.mod_revision}. Nothing was overwritten.
          Your value would change theirs as follows.</span
        >
      </div>
      ${difference(bytesOf(current.value), mine)}
      <div class="buttons">
        <button @click=${() => this.discard()}>Discard my changes</button>
        ${this.draft === null ? nothing : html`<button @click=${keep}>Keep my changes</button>`}
      </div>`;
  }
}

/** @param {Row} stored */
function summary(stored) {
  return html`<p class="facts-line">
    ${bytes(bytesOf(stored.value).length)} · revision ${stored.mod_revision} · version ${count(stored.version)}
    ${
      stored.expires_in_ms === undefined ? '' : ` · expires in ${duration(stored.expires_in_ms)}`
    }${stored.lease ? ` · lease ${stored.lease}` : ''}
    ${stored.modified_at ? html`<br />Last changed ${dateTime(stored.modified_at)}${byAuthor(stored.modified_by)}` : nothing}
  </p>`;
}

customElements.define('q-key', Key);
