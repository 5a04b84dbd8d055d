// @ts-check
// The backups, schedule and restores of one group or tenant, as a part of its page. For staff.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { cancelAction } from '../cluster/actions.js';
import { count, dateTime, jobWarning, restoredState } from '../components/format.js';
import { icon } from '../components/icons.js';
import { badge, table } from '../components/parts.js';
import { progressBar } from '../components/progress.js';
import { restoreInPlaceAction } from './actions.js';
import { BackupsPage } from './backups.js';
import { scheduleTable } from './schedules.js';
import { inSentence, isTenant, scopeOf } from './scope.js';

const FIRST_ROWS = 5;

class ScopedBackups extends BackupsPage {
  static properties = { ...BackupsPage.properties, scope: { attribute: false }, showsAll: { state: true } };

  constructor() {
    super();
    this.scope = '';
    this.showsAll = false;
  }

  async scopes() {
    return this.scope;
  }

  ownTenant() {
    return isTenant(this.scope) ? this.scope : undefined;
  }

  /** Only the page of all backups shows the status of all tenants. */
  async loadStatus() {
    await this.loadTimes(isTenant(this.scope) && this.ownBackups().length > 0 ? this.scope : undefined);
  }

  /** A tenant also has the cluster's backups that contain it. Their dialogs offer only that tenant. */
  ownBackups() {
    return (this.backups ?? []).flatMap((backup) => {
      if (scopeOf(backup) === this.scope) return [backup];
      const tenants = backup.tenants.filter(({ name }) => name === this.scope);
      return scopeOf(backup) === 'system' && tenants.length > 0 ? [{ ...backup, tenants }] : [];
    });
  }

  /** The restores into this scope, and those from its own backups, with their live progress. */
  ownRestores() {
    const own = this.ownBackups().filter((backup) => scopeOf(backup) === this.scope);
    const targets = new Set(own.map((backup) => `backup/${backup.backup_id}`));
    const live = new Map(this.running().map((job) => [job.job_id, job]));
    return this.restores
      .filter((job) => !job.trial && (scopeOf(job) === this.scope || targets.has(job.target)))
      .map((job) => (job.ended_at ? job : (live.get(job.job_id) ?? job)));
  }

  render() {
    if (this.problem?.code === 'backup_store_missing') {
      return html`<section aria-labelledby="backups">
        <h2 id="backups">Backups</h2>
        <p class="empty">${this.problem.message}</p>
      </section>`;
    }
    return html`${this.backupSection()}${this.backups ? this.restoreSection() : nothing}${this.dialog()}`;
  }

  backupSection() {
    const backups = this.ownBackups();
    const schedules = this.schedules.filter(
      (one) => scopeOf(one) === this.scope || (scopeOf(one) === 'system' && isTenant(this.scope)),
    );
    const times = this.times();
    const mayChange = this.session.mayOperate();
    const maySchedule = mayChange && !schedules.some((one) => scopeOf(one) === this.scope);
    const running = this.running().filter(
      (job) => job.kind === 'backup.create' && (scopeOf(job) === this.scope || job.job_id === this.followed?.job_id),
    );
    return html`<section aria-labelledby="backups">
        <div class="section-head">
          <h2 id="backups">
            Backups ${this.backups ? html`<span class="number">${count(backups.length)}</span>` : nothing}
          </h2>
          <div class="maker">
            ${maySchedule ? html`<button @click=${this.addSchedule}>${icon('clock')}Schedule…</button>` : nothing}
            ${this.session.maySnapshot() ? html`<button @click=${this.backUp}>${icon('copy')}Back up…</button>` : nothing}
          </div>
        </div>
        ${this.notices()}${this.progress(running)}${this.backupList(backups)}
        ${
          schedules.length > 0
            ? html`<h3 id="schedules">Schedule</h3>
                ${scheduleTable(schedules, false, mayChange ? this.open.bind(this) : null)}`
            : nothing
        }
      </section>
      ${times === nothing ? nothing : html`<section>${times}</section>`}`;
  }

  /** @param {Api['Backup'][]} backups */
  backupList(backups) {
    if (!this.backups) return this.loading('Loading the backups', 2);
    if (backups.length === 0) return html`<p class="empty">There is no backup of ${inSentence(this.scope)} yet.</p>`;
    return html`${this.table(this.showsAll ? backups : backups.slice(0, FIRST_ROWS))}
    ${
      backups.length > FIRST_ROWS
        ? html`<button class="link" @click=${() => (this.showsAll = !this.showsAll)}>
            ${this.showsAll ? 'Show only the newest' : `Show all ${count(backups.length)}`}
          </button>`
        : nothing
    }`;
  }

  restoreSection() {
    const restores = this.ownRestores();
    // The backup that a restore has made has the state that somebody wanted to replace.
    const last = this.ownBackups().find((backup) => !this.restores.some((job) => job.saved_as === backup.backup_id));
    const hint = this.session.has(['admin'])
      ? "To preview one, open a backup's actions."
      : 'Restoring needs the role admin.';
    return html`<section aria-labelledby="restores">
      <div class="section-head">
        <h2 id="restores">Restores <span class="number">${count(restores.length)}</span></h2>
        ${
          last && this.session.mayAdminister()
            ? html`<button @click=${() => this.restore(last, restoreInPlaceAction)}>Restore the last backup…</button>`
            : nothing
        }
      </div>
      ${restores.length > 0 ? this.restoreTable(restores.slice(0, FIRST_ROWS)) : html`<p class="empty">No restore is on record. ${hint}</p>`}
      ${restores.length > FIRST_ROWS ? html`<p><a href="${ROOT}/ui/jobs">Earlier restores are among the jobs.</a></p>` : nothing}
    </section>`;
  }

  /** @param {Api['Job'][]} restores */
  restoreTable(restores) {
    const cancel = (/** @type {Api['Job']} */ { state, job_id: id }) =>
      state === 'running' && this.session.mayAdminister()
        ? html`<button class="small" @click=${() => this.open(cancelAction(id))}>Cancel job ${id}…</button>`
        : nothing;
    return table(
      'restores',
      [
        ['Restore', (job) => html`Job ${job.job_id}<small class="sub">${job.target.slice('backup/'.length)}</small>`],
        ['State', (job) => badge(job.state)],
        ['Started', (job) => html`${dateTime(job.started_at)}<small class="sub name">by ${job.subject}</small>`],
        ['Result', result, 'whole'],
        ['Actions', cancel, 'actions'],
      ],
      restores,
    );
  }
}

/** @param {Api['Job']} job */
function result(job) {
  if (!job.ended_at) return html`${job.error ?? job.progress ?? '–'}${progressBar(job)}`;
  const copy = job.kind === 'backup.restore' && job.state === 'ok' ? `Restored into ${job.tenant}.` : '';
  return html`${job.error ?? copy}${restoredState(job)}${jobWarning(job)}${
    job.saved_as && job.state === 'ok'
      ? html`<small class="sub">The replaced keys were saved as ${job.saved_as}.</small>`
      : nothing
  }`;
}

customElements.define('q-scoped-backups', ScopedBackups);
