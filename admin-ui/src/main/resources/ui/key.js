// @ts-check
// One key: its value as text, JSON or hex, changed only if nobody else has changed it meanwhile, and what it was before.

import { html, nothing } from './vendor/lit/index.js';
import { ApiError, errorOf, request } from './api.js';
import { argument, differs, escaped, label, textOf } from './bytes.js';
import { curl, plainAction } from './commands.js';
import { bytes as size, count, duration } from './format.js';
import { icon } from './icons.js';
import { Page } from './page.js';
import { asCommands, skeleton } from './parts.js';
import { asApiError } from './session.js';

/** @typedef {{value: Uint8Array, revision: number, version: number, expiresIn: number | null, lease: string | null}} Stored */

/** @typedef {{present: Stored, mine: Uint8Array}} Conflict what somebody else has written, and what was to be */
/** @typedef {{draft: string, stored: Stored | null | undefined}} Draft */

/** What was being written when another key was opened, by key. @type {Map<string, Draft>} */
const drafts = new Map();
const MAX_DRAFTS = 20;
const MAX_EDITED = 256 << 10;
const MAX_SHOWN = 64 << 10;
const MAX_VERSIONS = 20;
const HEX_COLUMNS = 16;

class Key extends Page {
  static properties = {
    ...Page.properties,
    key: { attribute: false, hasChanged: differs },
    folder: { attribute: false, hasChanged: differs },
    exchange: { attribute: false },
    stored: { state: true },
    form: { state: true },
    draft: { state: true },
    conflict: { state: true },
    history: { state: true },
    busy: { state: true },
  };

  constructor() {
    super();
    /** Empty: a new one. */
    this.key = new Uint8Array();
    /** @type {import('./api.js').Exchange} */
    this.exchange;
    /** The page of a folder, with a key open or none. @type {(prefix: Uint8Array, key?: Uint8Array) => string} */
    this.address;
    /** The folder that is shown beside it. */
    this.folder = new Uint8Array();
    /** Null: it does not exist. @type {Stored | null | undefined} */
    this.stored = undefined;
    /** @type {'text' | 'json' | 'hex'} */
    this.form = 'text';
    /** What is being written. @type {string | null} */
    this.draft = null;
    /** @type {Conflict | null} */
    this.conflict = null;
    this.busy = false;
    /** Newest first. @type {Stored[] | null} */
    this.history = null;
  }

  /** @param {Map<string, any>} changed */
  willUpdate(changed) {
    if (!changed.has('key') && !changed.has('exchange')) return;
    const before = changed.get('key');
    if (before) this.keepDraft(before);
    const left = drafts.get(this.place(this.key));
    this.draft = left?.draft ?? (this.key.length === 0 ? '' : null);
    // A draft goes with the revision that it was made from, so that it overwrites nothing newer.
    this.stored = left?.stored ?? (this.key.length === 0 ? null : undefined);
    this.history = null;
    this.conflict = null;
    this.outcome = '';
    this.problem = null;
    if (this.stored === undefined) this.load();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.keepDraft(this.key);
  }

  /** Nobody else who signs in to this window sees a draft. @param {Uint8Array} key */
  place(key) {
    return `${this.session.user?.tenant} ${this.session.user?.subject} ${escaped(key)}`;
  }

  /** @param {Uint8Array} key that was open */
  keepDraft(key) {
    if (!this.draft) return;
    drafts.set(this.place(key), { draft: this.draft, stored: this.stored });
    if (drafts.size > MAX_DRAFTS) drafts.delete(/** @type {string} */ (drafts.keys().next().value));
  }

  async load() {
    const { key } = this;
    const stored = await this.attempt(() => this.read(''));
    if (!differs(key, this.key)) this.stored = stored; // another one may be open by now
  }

  /** @param {string} query @returns {Promise<Stored | null>} null if the key does not exist */
  async read(query) {
    const response = await this.exchange('GET', `/v1/kv/${escaped(this.key)}${query}`);
    if (response.status === 404) return null;
    const header = (/** @type {string} */ name) => response.headers.get(name);
    return {
      value: new Uint8Array(await response.arrayBuffer()),
      revision: Number((header('ETag') ?? '').replaceAll('"', '')),
      version: Number(header('Quorate-Version')),
      expiresIn: header('Quorate-Expires-In') === null ? null : Number(header('Quorate-Expires-In')),
      lease: header('Quorate-Lease'),
    };
  }

  /**
   * Writes a value if the key is still as it was read.
   * @param {Uint8Array<ArrayBuffer>} value @param {Uint8Array} key @param {string} ttl
   * @returns {Promise<boolean>} whether the value was written
   */
  async write(value, key, ttl) {
    const { stored, key: open } = this;
    if (this.busy) return false;
    let written = false;
    this.busy = true;
    await this.attempt(async () => {
      const life = [ttl && `ttl=${encodeURIComponent(ttl)}`, stored?.lease && `lease=${stored.lease}`].filter(Boolean).join('&');
      const response = await this.exchange('PUT', `/v1/kv/${escaped(key)}${life && `?${life}`}`, {
        headers: stored ? { 'If-Match': `"${stored.revision}"` } : { 'If-None-Match': '*' },
        body: value,
      });
      if (response.status === 412) {
        if (open.length === 0) throw new ApiError(412, 'precondition_failed', 'There is a key of that name already.', '');
        const present = await this.read('');
        if (differs(open, this.key)) return;
        if (!present) {
          this.stored = null;
          throw new ApiError(412, 'precondition_failed', 'The key was deleted meanwhile. Save again to create it.', '');
        }
        this.conflict = { present, mine: value };
        return;
      }
      if (!response.ok) throw await errorOf(response);
      written = true;
      drafts.delete(this.place(open));
      this.dispatchEvent(new Event('saved'));
      if (differs(open, this.key)) return;
      this.draft = null;
      this.conflict = null;
      this.history = null;
      this.outcome = `Saved as revision ${(response.headers.get('ETag') ?? '').replaceAll('"', '')}.`;
      if (open.length === 0) this.go(this.address(this.folder, key));
      else this.stored = await this.read('');
    }).finally(() => (this.busy = false));
    return written;
  }

  /** Writes an older version again, between two lines of the audit log. @param {Stored} version */
  async revert(version) {
    const { key } = this;
    const report = (/** @type {string} */ result) => request('POST', '/admin/v1/audit/reverts',
      { keys: { base64: btoa(String.fromCharCode(...key)) }, revision: version.revision, result });
    if (this.busy) return;
    this.busy = true;
    const begun = await this.attempt(() => report('begun').then(() => true));
    this.busy = false;
    if (!begun) return;
    const { expiresIn } = this.stored ?? version;
    const written = !differs(key, this.key) && (await this.write(Uint8Array.from(version.value), key, expiresIn ? `${expiresIn}s` : ''));
    await report(written ? 'ok' : 'failed').catch((failure) => (this.problem ??= asApiError(failure)));
  }

  /** @param {string} to */
  go(to) {
    this.dispatchEvent(new CustomEvent('go', { detail: to, bubbles: true }));
  }

  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  async save(event) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const name = form.get('key');
    const text = this.draft ?? '';
    // A text area has no carriage returns.
    const isWindows = this.stored && (textOf(this.stored.value) ?? '').includes('\r\n');
    await this.write(new TextEncoder().encode(isWindows ? text.replaceAll('\n', '\r\n') : text), name === null ? this.key : new TextEncoder().encode(String(name)), String(form.get('ttl')));
  }

  /** Reads one version after the other, as far back as the history goes. */
  async older() {
    const { key } = this;
    await this.attempt(async () => {
      /** @type {Stored[]} */
      const found = [];
      let at = (this.stored?.revision ?? 0) - 1;
      while (at > 0 && found.length < MAX_VERSIONS && !differs(key, this.key)) {
        /** @type {Stored | null} */
        let version;
        try {
          version = await this.read(`?revision=${at}`);
        } catch (failure) {
          if (failure instanceof ApiError && failure.code === 'revision_compacted') break;
          throw failure;
        }
        if (!version) break;
        found.push(version);
        at = version.revision - 1;
      }
      if (!differs(key, this.key)) this.history = found;
    });
  }

  /** @param {Stored} stored */
  askToDelete({ revision }) {
    this.open(plainAction(`Delete ${label(this.key)}`, 'Within the history, an older version can be written again.', 'DELETE',
      `/v1/kv/${escaped(this.key)}`, `kv delete --if-revision ${revision} ${argument(this.key)}`,
      { headers: { 'If-Match': `"${revision}"` } }));
  }

  /** What was deleted can be written again at once. */
  async done() {
    this.dispatchEvent(new Event('saved'));
    this.history = this.stored ? [this.stored] : null;
    this.stored = null;
    this.outcome = 'Deleted.';
  }

  render() {
    const { stored, draft } = this;
    const isNew = this.key.length === 0;
    const text = stored && textOf(stored.value);
    // What a text area would change unasked can't be edited: carriage returns at some lines only.
    const isEven = !text?.includes('\r') || !/(^|[^\r])\n|\r(?!\n)/.test(text);
    const mayEdit = stored && this.session.mayWriteKeys() && text !== null && isEven && stored.value.length <= MAX_EDITED;
    return html`<section class="key" aria-labelledby="key">
      <div class="section-head"><h2 id="key">${isNew ? 'New key' : label(this.key)}</h2>
        <a class="button" href=${this.address(this.folder)}>Close</a></div>
      ${this.notices()}
      ${stored === undefined && !this.problem ? skeleton('Loading the value', 2) : nothing}
      ${stored === null && !isNew ? html`<p class="empty">There is no such key.</p>` : nothing}
      ${stored ? this.facts(stored) : nothing}
      ${this.conflict ? this.compare(this.conflict) : nothing}
      ${draft !== null ? this.editor(draft, isNew) : stored ? html`${this.value(stored)}
        <div class="buttons">
          ${mayEdit ? html`<button @click=${() => (this.draft = (text ?? '').replaceAll('\r\n', '\n'))}>Edit</button>` : nothing}
          ${this.session.mayWriteKeys() ? html`<button @click=${() => this.askToDelete(stored)}>Delete…</button>` : nothing}
          <button @click=${() => this.older()}>${icon('clock')}Older versions</button>
        </div>
        ${this.session.isStaff() ? nothing : asCommands({ cli: `quorate kv get ${argument(this.key)}`, curl: curl('GET', `/v1/kv/${escaped(this.key)}`) })}` : nothing}
      ${this.history ? this.versions(this.history) : nothing}
      ${this.dialog()}
    </section>`;
  }

  /** @param {Stored} stored */
  facts(stored) {
    return html`<p class="facts-line">${size(stored.value.length)} · revision ${count(stored.revision)} · version ${count(stored.version)}
      ${stored.expiresIn !== null ? ` · expires in ${duration(stored.expiresIn * 1000)}` : ''}${stored.lease ? ` · lease ${stored.lease}` : ''}</p>`;
  }

  /** @param {Stored} stored */
  value(stored) {
    const text = textOf(stored.value);
    const form = text === null ? 'hex' : this.form;
    const part = stored.value.subarray(0, MAX_SHOWN);
    const pick = (/** @type {'text' | 'json' | 'hex'} */ name) => html`<button class="small" aria-pressed=${form === name}
      ?disabled=${text === null && name !== 'hex'} @click=${() => (this.form = name)}>${name === 'hex' ? 'Hex' : name === 'json' ? 'JSON' : 'Text'}</button>`;
    return html`<div class="maker">${pick('text')}${pick('json')}${pick('hex')}</div>
      <pre class="value" tabindex="0" aria-label="Value">${form === 'hex' ? hex(part) : form === 'json' ? json(text ?? '') : (text ?? '').slice(0, MAX_SHOWN)}</pre>
      ${part.length < stored.value.length ? html`<p><small>The first ${size(MAX_SHOWN)} are shown.</small></p>` : nothing}`;
  }

  /** @param {string} draft @param {boolean} isNew */
  editor(draft, isNew) {
    const expires = this.stored?.expiresIn;
    return html`<form @submit=${this.save}>
      ${isNew ? html`<label>Key <input name="key" required autocomplete="off" autocapitalize="none" spellcheck="false" .defaultValue=${textOf(this.folder) ?? ''}></label>` : nothing}
      <label>Value <textarea rows="12" spellcheck="false" .value=${draft}
        @input=${(/** @type {Event & {currentTarget: HTMLTextAreaElement}} */ event) => (this.draft = event.currentTarget.value)}></textarea></label>
      <label>Time to live <input name="ttl" autocomplete="off" placeholder="Such as 30m; empty: for ever" .defaultValue=${expires ? `${expires}s` : ''}></label>
      <div class="buttons">
        ${isNew ? nothing : html`<button type="button" @click=${() => this.discard()}>Cancel</button>`}
        <button class="primary" ?disabled=${this.busy}>Save</button>
      </div>
    </form>`;
  }

  async discard() {
    drafts.delete(this.place(this.key));
    this.draft = null;
    this.conflict = null;
    await this.load();
  }

  /** @param {Conflict} conflict */
  compare({ present, mine: sent }) {
    const mine = (textOf(sent) ?? hex(sent.subarray(0, MAX_SHOWN))).split('\n');
    const theirs = (textOf(present.value) ?? hex(present.value.subarray(0, MAX_SHOWN))).split('\n');
    const goOn = () => {
      this.stored = present;
      this.conflict = null;
      this.draft ??= textOf(sent);
    };
    return html`<div role="alert" class="notice warn">${icon('warn')}<span>Somebody else has changed this key meanwhile, to revision
        ${count(present.revision)}. Nothing was overwritten.</span></div>
      <div class="split differences">
        <div><h3>As it is now</h3><pre tabindex="0" aria-label="As it is now">${theirs.map((line) => html`<span class=${mine.includes(line) ? '' : 'removed'}>${line}\n</span>`)}</pre></div>
        <div><h3>As you would save it</h3><pre tabindex="0" aria-label="As you would save it">${mine.map((line) => html`<span class=${theirs.includes(line) ? '' : 'added'}>${line}\n</span>`)}</pre></div>
      </div>
      <div class="buttons"><button @click=${() => this.discard()}>Discard mine</button>
        <button @click=${goOn}>Go on with mine</button></div>`;
  }

  /** @param {Stored[]} versions */
  versions(versions) {
    if (versions.length === 0) return html`<p class="empty">The history has no older version.</p>`;
    return html`<h3>Older versions</h3><ol class="versions">${versions.map((version) => html`<li>
      <span>Revision ${count(version.revision)}, ${size(version.value.length)}</span>
      <code>${(textOf(version.value.subarray(0, 80)) ?? hex(version.value.subarray(0, HEX_COLUMNS))).slice(0, 80)}</code>
      ${this.session.mayWriteKeys() ? html`<button class="small" aria-label="Restore revision ${version.revision}"
        @click=${() => this.revert(version)}>Restore</button>` : nothing}
    </li>`)}</ol>`;
  }
}

/** @param {string} text */
function json(text) {
  // JavaScript would round these.
  if (/\d{16}/.test(text)) return text.slice(0, MAX_SHOWN);
  try {
    return JSON.stringify(JSON.parse(text), null, 2).slice(0, MAX_SHOWN);
  } catch {
    return text.slice(0, MAX_SHOWN); // not valid JSON: shown unformatted
  }
}

/** @param {Uint8Array} bytes */
function hex(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += HEX_COLUMNS) {
    const row = [...bytes.subarray(at, at + HEX_COLUMNS)];
    const digits = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ').padEnd(3 * HEX_COLUMNS);
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${digits} ${text}`);
  }
  return lines.join('\n');
}

customElements.define('q-key', Key);
