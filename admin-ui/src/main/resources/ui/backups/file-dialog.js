// @ts-check
// The dialog that downloads a backup as a file, or uploads such a file.

import { html, nothing } from '../vendor/lit/index.js';
import { ApiError } from '../api/api.js';
import { Dialog } from '../components/dialog.js';
import { download } from '../components/download.js';
import { bytes } from '../components/format.js';
import { fetchBackup, newKey, sendBackup } from './transfer.js';

/** A browser holds the whole file before it saves it. */
const MAX_DOWNLOAD_BYTES = 2 ** 31;

/** Emits `transferred` with the outcome in words, and `closed`. Closing it cancels the transfer. */
class BackupFileDialog extends Dialog {
  static properties = {
    ...Dialog.properties,
    backup: { attribute: false },
    mayChooseKey: { attribute: false },
    key: { state: true },
    progress: { state: true },
  };

  constructor() {
    super();
    /** The one to download; null for an upload. @type {Api['Backup'] | null} */
    this.backup = null;
    this.mayChooseKey = false;
    this.key = '';
    /** @type {{done: number, total: number} | null} */
    this.progress = null;
    this.cancellation = new AbortController();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.cancellation.abort();
  }

  /** @param {FormData} form */
  submit(form) {
    const { signal } = this.cancellation;
    /** @type {import('./transfer.js').Transfer} */
    const transfer = { key: this.key.trim(), signal, progress: (done, total) => (this.progress = { done, total }) };
    return this.attempt(async () => {
      try {
        const outcome = this.backup
          ? await this.save(this.backup, transfer)
          : `Backup ${(await sendBackup(/** @type {File} */ (form.get('file')), transfer)).backup_id} uploaded and checked.`;
        this.emit('transferred', outcome);
        this.close();
      } catch (failure) {
        if (!signal.aborted) throw failure;
      } finally {
        this.progress = null;
      }
    });
  }

  /** @param {Api['Backup']} backup @param {import('./transfer.js').Transfer} transfer */
  async save({ backup_id: id, size_bytes: size }, transfer) {
    if (size > MAX_DOWNLOAD_BYTES) {
      throw new ApiError(0, 'too_large', `Use the CLI for a backup of more than ${bytes(MAX_DOWNLOAD_BYTES)}.`, '');
    }
    download(`${id}.qbackup`, await fetchBackup(id, transfer));
    return `Backup ${id} downloaded.`;
  }

  generateKey() {
    this.key = newKey();
    download(`${this.backup?.backup_id}.key`, new Blob([`${this.key}\n`]));
  }

  render() {
    const { backup } = this;
    const command = backup ? `download ${backup.backup_id} ${backup.backup_id}.qbackup` : 'upload FILE';
    return this.frame(
      backup ? `Download ${backup.backup_id}` : 'Upload a backup',
      backup ? this.downloadForm(backup) : this.uploadForm(),
      html`<button class="primary" ?disabled=${this.busy}>${backup ? 'Download' : 'Upload'}</button>`,
      (form) => this.submit(form),
      html`<div role="status">${this.bar()}</div>
        <p>
          <small>With the CLI: <code>quorate backup ${command}${this.key ? ' --key-file KEY' : ''}</code></small>
        </p>`,
    );
  }

  /** @param {Api['Backup']} backup */
  downloadForm(backup) {
    return html`<div class="plan">
        The file (about ${bytes(backup.size_bytes)}) is encrypted with the cluster's backup key.
        ${this.mayChooseKey ? 'To take it to another cluster, give a key of your own instead.' : nothing} The audit log
        records the download.
      </div>
      ${
        this.mayChooseKey
          ? html`${this.keyField('Your own key (optional)')}
              <p><button type="button" class="small" @click=${this.generateKey}>Create and save a key</button></p>`
          : nothing
      }`;
  }

  uploadForm() {
    return html`<div class="plan">
        The cluster checks all of the file, and then lists it as a new backup. No key of a tenant changes until you
        restore that backup.
      </div>
      <label>Backup file <input name="file" type="file" required /></label>
      ${this.keyField('Key, if the file was downloaded with one')}`;
  }

  /** @param {string} label */
  keyField(label) {
    const type = (/** @type {Event & {currentTarget: HTMLInputElement}} */ event) =>
      (this.key = event.currentTarget.value);
    return html`<label
      >${label} <input name="key" type="password" autocomplete="off" .value=${this.key} @input=${type}
    /></label>`;
  }

  /** The figures change all the time, so screen readers don't announce them. */
  bar() {
    if (!this.progress) return nothing;
    const { done, total } = this.progress;
    if (!this.backup && done === total) return html`<p>The cluster is checking the backup…</p>`;
    return html`<span class="transfer" aria-live="off">
      <progress aria-label="Progress of the transfer" max=${total} value=${done}></progress>
      <span>${bytes(done)} of ${bytes(total)}</span>
    </span>`;
  }
}

customElements.define('q-backup-file', BackupFileDialog);
