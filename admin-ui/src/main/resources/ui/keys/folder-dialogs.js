// @ts-check
// The dialogs that delete, export, import and copy a folder. Each shows a preview first, and emits `changed` if it may
// have written.

import { html, nothing } from '../vendor/lit/index.js';
import { jsonOf, request } from '../api/api.js';
import { bytesOf, encodedText, escaped, label, prefixOption } from '../api/bytes.js';
import { curl } from '../api/commands.js';
import { Dialog } from '../components/dialog.js';
import { download } from '../components/download.js';
import { bytes, count, duration, plural } from '../components/format.js';
import { NAMED_KEYS, asCommands, firstNames } from '../components/parts.js';
import { checked, scanPage, scanPages } from './kv.js';
import { entriesOf } from './listing.js';
import { planWrites, readFile, readFolder, writeRecords } from './records.js';

/**
 * @typedef {{folder: Uint8Array, keys: number, position: string}} Deletion
 * @typedef {import('./records.js').Records} Records
 * @typedef {import('./records.js').PlannedWrite} PlannedWrite
 * @typedef {{writes: PlannedWrite[], leased: number, same: number, expired?: number, flagged?: number}} WritePlan
 */

const COUNT_MS = 5_000;

/** @param {number} leased */
const skipped = (leased) => (leased > 0 ? html`<li>Skipped, because of a lease: ${count(leased)}</li>` : nothing);

class FolderDialog extends Dialog {
  constructor() {
    super();
    /** @type {Uint8Array} */
    this.folder;
    /** @type {import('../api/api.js').Exchange} */
    this.exchange;
  }
}

class DeleteFolder extends FolderDialog {
  static properties = { ...Dialog.properties, plan: { state: true }, typed: { state: true }, reach: { state: true } };

  constructor() {
    super();
    /** @type {import('../api/session.js').Session} */
    this.session;
    /** The length of the history window in words; empty until it is read. */
    this.reach = '';
    /** @type {{keys: number, isPartial: boolean, names: Uint8Array[]} | null} */
    this.plan = null;
    this.typed = '';
    /** Whether a deletion was sent. The position of a second one would not undo the first. */
    this.wasSent = false;
  }

  firstUpdated() {
    super.firstUpdated();
    this.attempt(async () => {
      const range = `prefix=${escaped(this.folder)}&keys_only=true`;
      const first = await scanPage(this.exchange, `${range}&delimiter=/&limit=${NAMED_KEYS + 1}`);
      const plan = { keys: 0, isPartial: false, names: entriesOf(first).map(({ key }) => key) };
      const endMs = performance.now() + COUNT_MS;
      for await (const page of scanPages(this.exchange, `${range}&count=true`)) {
        plan.keys += page.count ?? 0;
        plan.isPartial = !!page.next_page_token;
        if (performance.now() > endMs) break;
      }
      this.plan = plan;
    });
    this.readReach().then(
      (words) => (this.reach = words),
      () => (this.reach = 'its length could not be read'),
    );
  }

  /** A tenant's users can't read the cluster's history window, but the usage shows how far back the history goes. */
  async readReach() {
    const usual = 'by default 10 min';
    if (!this.session.seesTenant()) return usual;
    const path = /** @type {const} */ (`/admin/v1/tenants/${encodeURIComponent(this.session.user?.tenant ?? '')}`);
    const own = (await request('GET', path)).history_window;
    if (own) return own;
    const since = (await request('GET', `${path}/usage`)).history?.since;
    return since ? `currently about ${duration(Math.max(0, Date.now() - Date.parse(since)))}` : usual;
  }

  /** @param {string} path */
  async delete(path) {
    /** @type {Deletion | null} */
    let deletion = null;
    const { folder } = this;
    this.wasSent = true;
    await this.attempt(async () => {
      const response = await this.exchange('DELETE', path);
      const { deleted } = /** @type {Reply<'DELETE', '/v1/kv'>} */ (await jsonOf(response));
      deletion = { folder, keys: deleted, position: response.headers.get('Quorate-Undo-Position') ?? '' };
    }, true);
    this.emit('changed', deletion);
    if (deletion) this.close();
  }

  /** @param {string} keys their number in words */
  effect(keys) {
    const { plan } = this;
    if (!plan) return 'Counting the keys…';
    if (plan.keys === 0) return 'This folder is empty.';
    return html`This deletes ${keys}: ${firstNames(plan.names)}
      <p>You can undo this within the history window${this.reach && ` (${this.reach})`}.</p>`;
  }

  render() {
    const { plan, folder } = this;
    const path = `/v1/kv?prefix=${escaped(folder)}&confirm=${escaped(folder)}`;
    const word = /^[!-~]{1,64}$/.test(label(folder)) ? label(folder) : 'delete';
    const keys = plan ? `${plan.isPartial ? 'at least ' : ''}${plural(plan.keys, 'key')}` : 'keys';
    const hasFailed = this.wasSent && this.problem;
    return this.frame(
      `Delete ${label(folder)}`,
      html` <div role="status" class="plan">
          ${hasFailed ? 'Some keys may have been deleted. Revert… brings them back.' : this.effect(keys)}
        </div>
        <label
          >Type ${word} to confirm
          <input
            autocomplete="off"
            autocapitalize="none"
            spellcheck="false"
            @input=${(/** @type {Event & {currentTarget: HTMLInputElement}} */ event) =>
              (this.typed = event.currentTarget.value)}
        /></label>
        ${asCommands({ cli: `quorate kv delete ${prefixOption(folder)}`, curl: curl('DELETE', path) })}`,
      hasFailed
        ? null
        : html`<button class="primary" ?disabled=${this.busy || !plan?.keys || this.typed !== word}>
            Delete ${keys}
          </button>`,
      () => this.delete(path),
    );
  }
}

class ExportFolder extends FolderDialog {
  static properties = { ...Dialog.properties, read: { state: true } };

  constructor() {
    super();
    /** @type {Records | null} */
    this.read = null;
  }

  firstUpdated() {
    super.firstUpdated();
    this.attempt(async () => {
      this.read = await readFolder(this.exchange, this.folder);
    });
  }

  render() {
    const { read } = this;
    const file = new Blob(read?.records.map((record) => `${JSON.stringify(record)}\n`));
    const name = `${
      label(this.folder)
        .match(/[\w-]+/g)
        ?.join('-')
        .slice(0, 100) ?? 'keys'
    }.jsonl`;
    const save = () => {
      download(name, file);
      this.close();
    };
    return this.frame(
      `Export ${label(this.folder) || 'all keys'}`,
      html`<div role="status">
        ${
          this.busy
            ? 'Reading the keys…'
            : read &&
              html`<div class="plan">
                <code>${name}</code> has ${bytes(file.size)}, with one JSON line for each key.
                <ul>
                  <li>
                    Exported (${count(read.records.length)}): ${firstNames(read.records.map(({ key }) => bytesOf(key)))}
                  </li>
                  ${skipped(read.leased)}
                </ul>
              </div>`
        }
      </div>`,
      html`<button class="primary" ?disabled=${!read}>Download the file</button>`,
      save,
    );
  }
}

/** Compares records with the stored keys, and then writes those that differ. */
class WriteDialog extends FolderDialog {
  static properties = {
    ...Dialog.properties,
    plan: { state: true },
    overwrites: { state: true },
    result: { state: true },
  };

  constructor() {
    super();
    /** @type {WritePlan | null} */
    this.plan = null;
    this.overwrites = false;
    /** @type {{written: number, changed: number} | null} */
    this.result = null;
  }

  /** @param {PlannedWrite[]} writes */
  async write(writes) {
    const result = { written: 0, changed: 0 };
    await this.attempt(async () => {
      for await (const one of writeRecords(this.exchange, writes))
        result[checked(one, 'precondition_failed', 'lease_not_found').code ? 'changed' : 'written']++;
    }, true);
    this.result = result;
    this.emit('changed');
  }

  /** @param {string} title @param {unknown} field @param {(form: FormData) => Promise<Records>} read */
  steps(title, field, read) {
    const { plan, result, busy } = this;
    const writes = plan?.writes.filter(({ revision }) => this.overwrites || !revision) ?? [];
    const preview = (/** @type {FormData} */ form) =>
      this.attempt(async () => {
        const source = await read(form);
        const planned = await planWrites(this.exchange, source.records);
        this.plan = { ...planned, leased: source.leased, expired: source.expired, flagged: source.flagged };
      });
    return this.frame(
      title,
      html` <fieldset ?disabled=${busy || !!result} @input=${() => (this.plan = null)}>${field}</fieldset>
        <div role="status">${this.status()}</div>
        ${
          !result && plan?.writes.some(({ revision }) => revision)
            ? html`<label class="check"
                ><input
                  type="checkbox"
                  .checked=${this.overwrites}
                  ?disabled=${busy}
                  @change=${() => (this.overwrites = !this.overwrites)}
                />
                Overwrite keys that have other values</label
              >`
            : nothing
        }`,
      result
        ? null
        : html`<button ?disabled=${busy || !!plan}>Preview</button>
            <button
              type="button"
              class="primary"
              ?disabled=${busy || writes.length === 0}
              @click=${() => this.write(writes)}
            >
              Write ${plan ? plural(writes.length, 'key') : 'keys'}
            </button>`,
      preview,
    );
  }

  warnings() {
    const flagged = !this.result && this.plan?.flagged;
    return flagged ? [`Keys whose Consul flags are left out: ${count(flagged)}`] : [];
  }

  status() {
    if (this.result) return this.summary(this.result);
    if (this.plan) return this.effects(this.plan);
    return this.busy ? 'Comparing the keys…' : nothing;
  }

  /** @param {WritePlan} plan */
  effects({ writes, leased, same, expired = 0 }) {
    const line = (/** @type {string} */ words, /** @type {PlannedWrite[]} */ some) =>
      some.length > 0
        ? html`<li>${words} (${count(some.length)}): ${firstNames(some.map(({ record }) => bytesOf(record.key)))}</li>`
        : nothing;
    return html`<div class="plan">
      ${plural(writes.length + leased + same + expired, 'key')} compared.
      <ul>
        ${line(
          'New',
          writes.filter(({ revision }) => !revision),
        )}
        ${line(
          this.overwrites ? 'Overwritten' : 'Kept, with other values',
          writes.filter(({ revision }) => revision),
        )}
        ${line(
          'Keep their TTL or lease',
          writes.filter(({ lease, expiresAt }) => this.overwrites && (lease || expiresAt)),
        )}
        ${same > 0 ? html`<li>Already the same: ${count(same)}</li>` : nothing} ${skipped(leased)}
        ${expired > 0 ? html`<li>Skipped, because they have expired: ${count(expired)}</li>` : nothing}
      </ul>
    </div>`;
  }

  /** @param {{written: number, changed: number}} result */
  summary({ written, changed }) {
    const words = this.problem
      ? `Stopped after writing at least ${plural(written, 'key')}. A new preview shows what remains.`
      : `Wrote ${plural(written, 'key')}.${changed > 0 ? ` Skipped ${plural(changed, 'key')} that changed after the preview.` : ''}`;
    return html`<p class="notice ${this.problem || changed > 0 ? 'warn' : 'ok'}">${words}</p>`;
  }
}

class ImportFolder extends WriteDialog {
  render() {
    return this.steps(
      `Import into ${label(this.folder) || 'this tenant'}`,
      html`<label
        >A file with lines such as {"key":"${label(this.folder)}a","value":"text"}, a JSON map of keys to values, or an
        export of Consul <input name="file" type="file" required
      /></label>`,
      (form) => readFile(/** @type {File} */ (form.get('file')), this.folder),
    );
  }
}

class CopyFolder extends WriteDialog {
  /** @param {string} typed */
  async renamed(typed) {
    const target = bytesOf(label(this.folder).endsWith('/') && !typed.endsWith('/') ? `${typed}/` : typed);
    const { records, leased } = await readFolder(this.exchange, this.folder);
    const moved = (/** @type {Uint8Array} */ key) =>
      encodedText(Uint8Array.from([...target, ...key.subarray(this.folder.length)]));
    return { records: records.map((record) => ({ ...record, key: moved(bytesOf(record.key)) })), leased };
  }

  render() {
    return this.steps(
      `Copy ${label(this.folder)}`,
      html`<label
        >To the folder
        <input
          name="target"
          required
          placeholder="Its whole path, such as config/staging/"
          autocomplete="off"
          autocapitalize="none"
          spellcheck="false"
      /></label>`,
      (form) => this.renamed(String(form.get('target'))),
    );
  }
}

customElements.define('q-delete-folder', DeleteFolder);
customElements.define('q-export-folder', ExportFolder);
customElements.define('q-import-folder', ImportFolder);
customElements.define('q-copy-folder', CopyFolder);
