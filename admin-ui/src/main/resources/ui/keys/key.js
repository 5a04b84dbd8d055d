// @ts-check
// One key: its current value, and writes that succeed only if nobody else has changed the key. Each key gets a new
// element.

import { html, nothing } from '../vendor/lit/index.js';
import { navigate } from '../api/address.js';
import { ApiError, asApiError, isPassing, jsonOf, request } from '../api/api.js';
import { argument, bytesOf, encodedText, escaped, label, textOf } from '../api/bytes.js';
import { curl } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { download } from '../components/download.js';
import { bytes, count, dateTime } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { asCommands, skeleton } from '../components/parts.js';
import { byAuthor } from './author.js';
import { Draft, drafts, whyNotEditable } from './draft.js';
import { remainingTtl, single, withDeadline } from './kv.js';
import { expiryOf } from './times.js';
import { expireAction, persistAction } from './ttl-actions.js';
import { syntaxChoice, syntaxOf, valueView } from './values.js';
import './key-editor.js';
import './versions.js';

/** @typedef {import('./draft.js').Stored} Stored */

/** Emits `saved` after each change, and `editing` with whether the editor is shown. */
export class Key extends Page {
  static properties = {
    ...Page.properties,
    mayWrite: { attribute: false },
    stored: { state: true },
    ending: { state: true },
    syntax: { state: true },
    draft: { state: true },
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
    /** The latest version; null if the key does not exist. @type {Stored | null | undefined} */
    this.stored = undefined;
    /** How the key has disappeared while it was shown. */
    this.ending = '';
    /** Null until the user chooses one. @type {import('./values.js').Syntax | null} */
    this.syntax = null;
    /** @type {Draft | null} */
    this.draft = null;
    this.showsHistory = false;
    this.busy = false;
    /** Reads run one after the other, so that an older version never replaces a newer one. @type {Promise<unknown>} */
    this.lastRead = Promise.resolve();
    /** The revision that this page has last written. */
    this.savedRevision = 0;
    /** Kept, because each change in the folder renders this again. @type {{stored: Stored, syntax: string, view: unknown} | null} */
    this.highlighted = null;
  }

  willUpdate() {
    if (this.hasUpdated) return;
    const isNew = this.key.length === 0;
    this.draft = drafts.get(this.place()) ?? (isNew ? new Draft(this.place(), null, null) : null);
    if (isNew) this.stored = null;
    else this.load();
  }

  firstUpdated() {
    this.querySelector('h2')?.focus();
  }

  /** @param {Map<string, unknown>} changed */
  updated(changed) {
    if (changed.has('draft') || changed.has('mayWrite')) {
      this.dispatchEvent(new CustomEvent('editing', { detail: !!this.shownDraft() }));
    }
  }

  /** A draft is kept out of sight while the user may not write. */
  shownDraft() {
    return this.mayWrite ? this.draft : null;
  }

  /** Nobody else who signs in to this window sees a draft. The draft of a new key belongs to its folder. */
  place() {
    const what = this.key.length === 0 ? `folder=${escaped(this.folder)}` : `key=${escaped(this.key)}`;
    return `${this.session.user?.tenant} ${this.session.user?.subject} ${what}`;
  }

  async load() {
    await this.attempt(() => this.reread());
  }

  /** Reads the key again, unless its first read was denied. */
  async catchUp() {
    if (this.stored !== undefined || !this.problem || isPassing(this.problem)) await this.reread();
  }

  /** Shows the key's current version. A draft stays as it is. */
  async reread() {
    if (this.key.length === 0) return;
    const read = this.lastRead.then(() => this.read());
    this.lastRead = Promise.allSettled([read]);
    await read;
  }

  async read() {
    const get = (keysOnly = false) =>
      single(withDeadline(this.exchange), { get: { key: encodedText(this.key), keys_only: keysOnly } }, 'not_found');
    const shown = this.stored;
    // The value is downloaded only if it has changed.
    const head = shown && (await get(true));
    if (head && !head.code && head.mod_revision === shown.mod_revision) return;
    const result = head?.code ? head : await get();
    if (shown === undefined) this.problem = null;
    if (result.code) {
      if (this.stored === null) return;
      this.stored = null;
      if (!shown) return;
      this.outcome = '';
      this.ending = 'This key was deleted, or has expired.';
      this.ending = (await this.readEnding()) || this.ending;
    } else {
      if (result.mod_revision !== this.savedRevision) this.outcome = '';
      this.stored = { ...result, expiresAt: expiryOf(result) };
      this.ending = '';
    }
  }

  async readEnding() {
    const response = await withDeadline(this.exchange)('GET', `/v1/history?key=${escaped(this.key)}&limit=1`);
    const [last] = /** @type {Reply<'GET', '/v1/history'>} */ (await jsonOf(response)).items;
    if (!last || last.record || !last.modified_by) return '';
    return last.modified_by.expiry ? 'This key has expired.' : `This key was deleted${byAuthor(last.modified_by)}.`;
  }

  /**
   * Writes a value if the key is still at a version.
   * @param {Uint8Array} key @param {Uint8Array} value @param {string | undefined} ttl @param {Stored | null | undefined} base
   * @returns {Promise<boolean>} whether the value was written
   */
  async write(key, value, ttl, base) {
    const condition = base ? { if_match: [base.mod_revision] } : { if_absent: true };
    const put = { key: encodedText(key), value: encodedText(value), ttl, lease: base?.lease, ...condition };
    const isNew = this.key.length === 0;
    this.busy = true;
    this.outcome = '';
    const revision = await this.attempt(async () => {
      const result = await single(this.exchange, { put }, 'precondition_failed');
      if (!result.code) return result.mod_revision;
      await this.reread();
      // The editor explains a conflict itself.
      if (!isNew && this.draft && this.stored?.mod_revision !== base?.mod_revision) return undefined;
      const reason = isNew ? 'A key with that name already exists.' : 'Nothing was saved, because the key has changed.';
      throw new ApiError(412, result.code, reason, '');
    });
    if (revision) {
      this.savedRevision = revision;
      this.draft?.discard();
      this.draft = null;
      if (isNew) navigate(this, this.address(key));
      else await this.load();
      this.outcome = `Saved as revision ${revision}.`;
      this.dispatchEvent(new Event('saved'));
    }
    this.busy = false;
    return !!revision;
  }

  /** Writes an older version again, between two lines of the audit log. @param {import('./kv.js').Row} version */
  async restore(version) {
    const report = (/** @type {string} */ result) =>
      request('POST', '/admin/v1/audit/reverts', {
        keys: encodedText(this.key),
        revision: version.mod_revision,
        result,
      });
    if (this.busy) return;
    const { stored } = this;
    this.busy = true;
    const begun = await this.attempt(() => report('begun').then(() => true));
    this.busy = false;
    if (!begun) return;
    const written = await this.write(this.key, bytesOf(version.value), remainingTtl(stored), stored);
    await report(written ? 'ok' : 'failed').catch((failure) => (this.problem ??= asApiError(failure)));
  }

  discard() {
    this.draft?.discard();
    this.draft = null;
    this.problem = null;
    if (this.key.length === 0) navigate(this, this.address());
  }

  /** @param {Stored} stored */
  askToDelete({ key, mod_revision: revision }) {
    this.open(
      plainAction(
        `Delete ${label(this.key)}`,
        'Its value stays in the history until the history window has passed, or longer if a rule keeps its versions.',
        'DELETE',
        `/v1/kv/${escaped(this.key)}`,
        `kv delete --if-revision ${revision} ${argument(this.key)}`,
        {
          done: 'Deleted',
          headers: { 'If-Match': `"${revision}"` },
          send: () => single(this.exchange, { delete: { key, if_match: [revision] } }),
        },
      ),
    );
  }

  async done() {
    const { done, method } = this.action ?? {};
    await this.load();
    if (method === 'DELETE') this.ending = '';
    this.outcome = `${done ?? 'Done'}.`;
    this.dispatchEvent(new Event('saved'));
  }

  render() {
    const { stored } = this;
    const draft = this.shownDraft();
    const isNew = this.key.length === 0;
    return html`<section class="key" aria-labelledby="key">
      <div class="section-head">
        <h2 id="key" tabindex="-1">${isNew ? 'New key' : label(this.key)}</h2>
        <a href=${this.address()}>Close</a>
      </div>
      ${this.notices()} ${stored === undefined && !this.problem ? skeleton('Loading the value', 2) : nothing}
      <div role="status">
        ${this.ending ? html`<p class="notice warn">${icon('warn')}<span>${this.ending}</span></p>` : nothing}
      </div>
      ${stored ? summary(stored) : nothing}
      ${stored === null && !isNew && !this.ending ? html`<p class="facts-line">This key does not exist.</p>` : nothing}
      ${draft ? this.editor(draft) : stored ? this.viewer(stored) : isNew ? this.whyNoEdit('') : nothing}
      ${
        !isNew && !draft && (stored === null || (stored && this.showsHistory))
          ? html`<q-versions
              .session=${this.session}
              .key=${this.key}
              .exchange=${this.exchange}
              .current=${stored}
              .mayRestore=${this.mayWrite}
              @restore=${(/** @type {CustomEvent<Stored>} */ event) => this.restore(event.detail)}
            ></q-versions>`
          : nothing
      }
      ${this.dialog()}
    </section>`;
  }

  /** @param {Draft} draft */
  editor(draft) {
    return html`<q-key-editor
      .draft=${draft}
      .key=${this.key}
      .folder=${this.folder}
      .current=${this.stored}
      .busy=${this.busy}
      @save=${(/** @type {CustomEvent<Uint8Array>} */ event) => this.write(event.detail, draft.value(), draft.savedTtl(), draft.base)}
      @discard=${() => this.discard()}
    ></q-key-editor>`;
  }

  /** @param {Stored} stored */
  viewer(stored) {
    const value = bytesOf(stored.value);
    const text = textOf(value);
    const syntax = text === null ? 'Hex' : (this.syntax ?? syntaxOf(label(this.key), text));
    const obstacle = whyNotEditable(value);
    if (this.highlighted?.stored !== stored || this.highlighted.syntax !== syntax) {
      this.highlighted = { stored, syntax, view: valueView(value, syntax) };
    }
    const edit = () => {
      this.outcome = '';
      this.draft = new Draft(this.place(), stored, syntax);
    };
    return html`<div class="section-head">
        ${syntaxChoice(text === null ? ['Hex'] : ['Text', 'JSON', 'YAML', 'Hex'], syntax, (chosen) => (this.syntax = chosen))}
        <div class="maker">
          ${this.mayWrite && !obstacle ? html`<button class="small" ?disabled=${this.busy} @click=${edit}>Edit</button>` : nothing}
          <button
            class="small quiet"
            aria-expanded=${this.showsHistory}
            @click=${() => (this.showsHistory = !this.showsHistory)}
          >
            History
          </button>
          <button
            class="small quiet"
            @click=${() => download(label(this.key).split('/').pop() || 'value', new Blob([value]))}
          >
            Download
          </button>
          ${this.mayWrite ? this.ttlButtons(stored) : nothing}
          ${
            this.mayWrite
              ? html`<button class="small quiet" @click=${() => this.askToDelete(stored)}>Delete…</button>`
              : nothing
          }
        </div>
      </div>
      ${
        this.showsHistory
          ? nothing
          : html`${this.whyNoEdit(obstacle)} ${this.highlighted.view}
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

  /** @param {Stored} stored */
  ttlButtons(stored) {
    const expire = () => this.open(expireAction(this.exchange, stored));
    const persist = () => this.open(persistAction(this.exchange, stored));
    return html`<button class="small quiet" @click=${expire}>Set TTL…</button>
      ${stored.expiresAt === undefined ? nothing : html`<button class="small quiet" @click=${persist}>Remove TTL…</button>`}`;
  }

  /** @param {string} obstacle */
  whyNoEdit(obstacle) {
    if (this.mayWrite && !obstacle) return nothing;
    let reason;
    if (this.mayWrite) {
      reason = html`This value can't be edited here, because ${obstacle}. Download it, and write the changed file with
        <code>quorate kv put ${argument(this.key)} @FILE</code>.`;
    } else if (this.session.isStaff()) {
      reason = "The cluster's operators can read a tenant's keys, but not change them.";
    } else {
      reason = this.session.isReadOnly()
        ? 'This browser is read-only.'
        : 'Your roles do not allow you to change this key.';
    }
    return html`<p class="facts-line">${reason}</p>`;
  }
}

/** @param {Stored} stored */
function summary(stored) {
  return html`<p class="facts-line">
    ${bytes(bytesOf(stored.value).length)} · revision ${stored.mod_revision} · version ${count(stored.version)}
    ${
      stored.expiresAt === undefined
        ? ''
        : html` · expires in <q-relative-time left .at=${stored.expiresAt}></q-relative-time>`
    }${stored.lease ? ` · lease ${stored.lease}` : ''}
    ${stored.modified_at ? html`<br />Last changed ${dateTime(stored.modified_at)}${byAuthor(stored.modified_by)}` : nothing}
    <br />Revisions of different keys can't be compared.
  </p>`;
}

customElements.define('q-key', Key);
