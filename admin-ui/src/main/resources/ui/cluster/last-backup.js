// @ts-check
// The part of a removal's plan that names the cluster's last backup, and creates a new one.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { asApiError, isPassing, request } from '../api/api.js';
import { lastOfCluster } from '../backups/coverage.js';
import { dateTime } from '../components/format.js';
import { icon } from '../components/icons.js';

const FOLLOW_MS = 500;

/** Emits `waiting`, which bubbles, and whose detail says whether its backup is running. */
class LastBackup extends LitElement {
  static properties = { last: { state: true }, isRunning: { state: true }, failure: { state: true } };

  constructor() {
    super();
    this.last = 'loading…';
    this.isRunning = false;
    this.failure = '';
  }

  createRenderRoot() {
    return this;
  }

  firstUpdated() {
    this.load();
  }

  async load() {
    try {
      const [cluster, backups] = await Promise.all([
        request('GET', '/admin/v1/cluster'),
        request('GET', '/admin/v1/backups'),
      ]);
      const last = lastOfCluster(backups.items, cluster.cluster_id);
      this.last = last ? `${last.backup_id}, created ${dateTime(last.created_at)}` : 'none';
    } catch (failure) {
      this.last = `unknown (${asApiError(failure).message})`;
    }
  }

  async backUp() {
    this.failure = '';
    this.setRunning(true);
    try {
      const job = await this.ended(await request('POST', '/admin/v1/backups?tenant=system', {}));
      if (job.state === 'ok') await this.load();
      else this.failure = `The backup did not succeed: ${job.error ?? job.state}`;
    } catch (failure) {
      this.failure = `The backup is not confirmed: ${asApiError(failure).message}`;
    } finally {
      this.setRunning(false);
    }
  }

  /** @param {Api['Job']} job */
  async ended(job) {
    while (!job.ended_at && this.isConnected) {
      await new Promise((resolve) => setTimeout(resolve, FOLLOW_MS));
      try {
        job = await request('GET', `/admin/v1/jobs/${job.job_id}`);
      } catch (failure) {
        if (!isPassing(asApiError(failure))) throw failure;
      }
    }
    return job;
  }

  /** @param {boolean} isRunning */
  setRunning(isRunning) {
    this.isRunning = isRunning;
    this.dispatchEvent(new CustomEvent('waiting', { detail: isRunning, bubbles: true }));
  }

  render() {
    return html`<div class="last-backup">
        <span>Last backup of the cluster: ${this.last}</span>
        <button
          type="button"
          class="small"
          aria-disabled=${this.isRunning}
          @click=${() => this.isRunning || this.backUp()}
        >
          ${this.isRunning ? 'Backing up…' : 'Back up first'}
        </button>
      </div>
      ${this.failure ? html`<p role="alert" class="notice bad">${icon('stop')}<span>${this.failure}</span></p>` : nothing}`;
  }
}

customElements.define('q-backup-first', LastBackup);

export const lastBackup = () => html`<q-backup-first></q-backup-first>`;
