// @ts-check
// Backups: the list in the nodes' backup store, and what can be done with them. Staff see all, a tenant's owner its
// own, with the tenants that were restored from them.

import { html, nothing } from '../vendor/lit/index.js';
import { repeat } from '../vendor/lit-html/directives/repeat.js';
import { asApiError, isPassing, request } from '../api/api.js';
import { fieldInput } from '../components/fields.js';
import { bytes, dateTime, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { filterField, table } from '../components/parts.js';
import { progressBar } from '../components/progress.js';
import { rowMenu } from '../components/row-menu.js';
import {
  backUpAction,
  backupAction,
  restoreAction,
  restoreInPlaceAction,
  restoreToTimeAction,
  scheduleAction,
} from './actions.js';
import { backupKind, testError, testResult } from './backup-state.js';
import { problemList, tenantTable, testAllAction } from './restorable.js';
import { scheduleTable } from './schedules.js';
import { groupScope, inSentence, isTenant, scopeField, scopeName, scopeOf } from './scope.js';
import { timeline, timesText } from './timeline.js';
import './file-dialog.js';
import './restored.js';

/** @typedef {Api['Backup']} Backup */
/** @typedef {import('../components/change.js').Action} Action */

const FOLLOW_MS = 500;

/** @param {string} tenant */
function rangeOf(tenant) {
  return request('GET', `/admin/v1/restore-range?tenant=${encodeURIComponent(tenant)}`);
}

/** Null until the cluster's upgrade has finished. @param {string} [tenant] */
async function statusOf(tenant) {
  try {
    return await (tenant
      ? request('GET', `/admin/v1/backup-status?tenant=${encodeURIComponent(tenant)}`)
      : request('GET', '/admin/v1/backup-status'));
  } catch (failure) {
    if (asApiError(failure).code !== 'conflict') throw failure;
    return null;
  }
}

export class BackupsPage extends Page {
  static properties = {
    ...Page.properties,
    backups: { state: true },
    restored: { state: true },
    schedules: { state: true },
    status: { state: true },
    allTimes: { state: true },
    listsTimes: { state: true },
    hasSurveyed: { state: true },
    restores: { state: true },
    filter: { state: true },
    transfer: { state: true },
  };

  constructor() {
    super();
    /** @type {Backup[] | null} */
    this.backups = null;
    /** @type {Api['BackupSchedule'][]} */
    this.schedules = [];
    /** @type {Api['Job'][]} */
    this.restores = [];
    this.filter = '';
    /** Null until it is loaded. @type {Api['BackupStatus'] | null} */
    this.status = null;
    /** The status of the one tenant whose times are shown. @type {Api['BackupStatus'] | null} */
    this.allTimes = null;
    this.listsTimes = false;
    this.hasSurveyed = false;
    this.wantedSurveys = 0;
    /** The tenant whose times were requested last. @type {string | undefined} */
    this.chosen = undefined;
    /** Of an owner. @type {Api['Tenant'][]} */
    this.restored = [];
    /** The running jobs at the last load. @type {string | null} */
    this.known = null;
    /** The tenant that a restore has just made. */
    this.expected = '';
    /** How many dialogs the user has asked for. */
    this.askedDialogs = 0;
    /** The open download, or without a backup the upload. @type {{backup: Backup | null} | null} */
    this.transfer = null;
  }

  /** A job that has ended may have written one. */
  willUpdate() {
    const running = (this.overview?.jobs ?? []).map((job) => job.job_id).join();
    if (running !== this.known) {
      this.known = running;
      this.load();
    }
  }

  async load() {
    await this.attempt(async () => {
      this.schedules = (await request('GET', '/admin/v1/backup-schedules')).items;
      const backups = (await request('GET', '/admin/v1/backups')).items;
      this.restores = (await request('GET', '/admin/v1/restores')).items;
      this.backups = backups; // Only the restores say which of them were made before a restore.
      if (this.session.isOwner()) {
        const tenants = (await request('GET', '/admin/v1/tenants')).items;
        this.restored = tenants.filter((tenant) => tenant.expires_at && tenant.state === 'active');
      }
      await this.survey();
    });
    // Gateways learn of it a moment after the job has ended.
    if (this.restored.some((tenant) => tenant.name === this.expected)) this.expected = '';
    else if (this.expected && this.isConnected && (!this.problem || isPassing(this.problem))) {
      setTimeout(() => this.load(), FOLLOW_MS);
    }
  }

  /** A survey of the store is costly, so the calls during one cause a single further one. */
  async survey() {
    if (this.wantedSurveys++ > 0) return;
    try {
      for (let begun = 0; begun < this.wantedSurveys;) {
        begun = this.wantedSurveys;
        await this.loadStatus();
      }
    } finally {
      this.wantedSurveys = 0;
      this.hasSurveyed = true;
    }
  }

  /** The only tenant that this page is about. @returns {string | undefined} */
  ownTenant() {
    return this.session.isStaff() ? undefined : this.session.user?.tenant;
  }

  /** Shows the times of the chosen tenant, or else of the first one with a usable backup. */
  async loadStatus() {
    this.status = await statusOf();
    const usable = this.restorableScopes();
    if (this.session.isOwner()) this.allTimes = this.status;
    else await this.loadTimes(usable.find((name) => name === this.chosen) ?? usable.find(isTenant) ?? usable[0]);
  }

  restorableScopes() {
    return (this.status?.tenants ?? [])
      .filter((one) => one.newest_at)
      .map(({ tenant }) => tenant)
      .sort();
  }

  /** @param {string | undefined} tenant */
  async loadTimes(tenant) {
    this.chosen = tenant;
    const times = tenant ? await statusOf(tenant) : null;
    if (this.chosen === tenant) this.allTimes = times;
  }

  /** @param {Action} action */
  open(action) {
    this.askedDialogs++;
    return super.open(action);
  }

  /**
   * Opens a dialog that needs a response, unless the user has asked for another one meanwhile.
   * @param {() => Promise<Action>} prepare
   */
  async openPrepared(prepare) {
    const asked = ++this.askedDialogs;
    const action = await this.attempt(prepare);
    if (action && asked === this.askedDialogs) this.open(action);
  }

  /** The owner's tenant, or for staff the cluster and all tenants and groups that can be backed up. */
  async scopes() {
    const { user } = this.session;
    if (user && !this.session.isStaff()) return user.tenant;
    const tenants = await request('GET', '/admin/v1/tenants');
    const groups = (this.overview?.groups ?? []).map((group) => group.group_id).filter((id) => id !== 'meta');
    return [
      ...tenants.items.filter(({ state }) => state !== 'deleted').map(({ name }) => name),
      ...groups.map(groupScope),
    ];
  }

  backUp() {
    this.openPrepared(async () => backUpAction(!this.session.isStaff(), await this.scopes()));
  }

  addSchedule() {
    this.openPrepared(async () => scheduleAction(this.session.isOwner(), await this.scopes()));
  }

  /** Offers a later time only if the archive continues the backup. @param {Backup} backup @param {typeof restoreAction} action */
  restore(backup, action) {
    this.openPrepared(async () => {
      const tenant = backup.tenants[0]?.name;
      const earliest = tenant && (await rangeOf(tenant)).earliest;
      const isArchived = !backup.upload && !!earliest && Date.parse(earliest) <= Date.parse(backup.created_at);
      return action(backup, this.session.isOwner(), isArchived);
    });
  }

  /** @param {import('../components/change.js').DoneEvent} event */
  async done(event) {
    const job = await this.follow(event.detail);
    this.expected = (this.session.isOwner() && job.kind === 'backup.restore' && job.state === 'ok' && job.tenant) || '';
    if (this.expected) await this.load();
  }

  render() {
    const owned = this.ownTenant();
    return html`<div class="section-head">
        <h1 id="backups">Backups</h1>
        <div class="title">
          ${this.session.mayAdminister() || this.session.mayOwn() ? html`<button @click=${() => this.openTransfer(null)}>Upload…</button>` : nothing}
          ${
            this.session.maySnapshot() || this.session.mayOwn()
              ? html`<button class="primary" @click=${this.backUp}>
                  ${icon('camera')}${owned ? `Back up ${owned}…` : 'Back up…'}
                </button>`
              : nothing
          }
        </div>
      </div>
      ${this.notices()} ${this.progress(this.running())} ${this.list()} ${this.restorable()} ${this.times()}
      ${this.schedule(owned)}
      ${repeat(
        this.restored,
        (tenant) => tenant.name,
        (tenant) => html`<q-restored .tenant=${tenant} .session=${this.session}></q-restored>`,
      )}
      ${this.dialog()} ${this.transferDialog()}`;
  }

  /** @param {Backup | null} backup */
  openTransfer(backup) {
    this.askedDialogs++;
    this.outcome = '';
    this.transfer = { backup };
  }

  transferDialog() {
    if (!this.transfer) return nothing;
    const transferred = (/** @type {CustomEvent<string>} */ { detail }) => {
      this.outcome = detail;
      this.load();
    };
    return html`<q-backup-file
      .backup=${this.transfer.backup}
      .mayChooseKey=${!this.transfer.backup?.group && (this.session.mayAdminister() || this.session.mayOwn())}
      @transferred=${transferred}
      @closed=${() => (this.transfer = null)}
    ></q-backup-file>`;
  }

  /** The backups and restores in progress. */
  running() {
    return (this.overview?.jobs ?? []).filter((job) => /^backup(\/|-store$)/.test(job.target));
  }

  /** @param {Api['Job'][]} jobs */
  progress(jobs) {
    return html`<div role="status">
      ${jobs.map(
        (job) =>
          html`<p class="notice off">
            ${icon('clock')}<span>Job ${job.job_id}: ${job.description}, ${job.progress}${progressBar(job)}</span>
          </p>`,
      )}
    </div>`;
  }

  restorable() {
    if (!this.status?.backups.length) return nothing;
    // The row of the timeline's tenant comes from the same survey as the timeline.
    const shown = this.allTimes?.tenants[0];
    const tenants = this.status.tenants.map((one) => (one.tenant === shown?.tenant ? shown : one));
    return html`<div class="section-head">
        <h2 id="restorable">What can be restored</h2>
        ${this.session.maySnapshot() ? html`<button @click=${() => this.open(testAllAction())}>${icon('check')}Test all…</button>` : nothing}
      </div>
      ${problemList(this.status)} ${tenantTable(tenants)}`;
  }

  /** A restore must not depend on the survey, because its plan checks the time anyway. */
  unknownTimes() {
    const tenant = this.ownTenant();
    const hasBackup = this.backups?.some((backup) => backup.tenants.some(({ name }) => name === tenant));
    if (!tenant || !hasBackup || !this.hasSurveyed) return nothing;
    const words = 'The restorable times are not known at the moment. The plan of a restore checks its time.';
    return html`${this.timesHead(tenant, words, true)}
      <p>${words}</p>`;
  }

  /** @param {string} tenant @param {string} words for the dialog @param {boolean} offersRestore */
  timesHead(tenant, words, offersRestore) {
    const mayRestore = offersRestore && (this.session.mayAdminister() || this.session.mayOwn());
    const restore = () => this.open(restoreToTimeAction(tenant, words, this.session.isOwner()));
    return html`<div class="section-head">
      <h2 id="restorable-times">Restorable times of ${inSentence(tenant)}</h2>
      ${mayRestore ? html`<button @click=${restore}>${icon('clock')}Choose a time…</button>` : nothing}
    </div>`;
  }

  times() {
    const status = this.allTimes;
    if (!status) return this.unknownTimes();
    if (!status.tenants[0]?.ranges.length) return nothing;
    const { tenant } = status.tenants[0];
    const scopes = this.restorableScopes();
    const choose = (/** @type {Event & {target: HTMLSelectElement}} */ { target: { value } }) =>
      scopes.includes(value) && this.attempt(() => this.loadTimes(value));
    return html`${this.timesHead(tenant, timesText(status), status.archive && isTenant(tenant))}
    ${
      scopes.length > 1
        ? html`<div class="filter" @input=${choose}>
            ${fieldInput({ ...scopeField('Show the times of', 'times', scopes), value: tenant })}
          </div>`
        : nothing
    }
    ${timeline(status, this.listsTimes, (isOpen) => (this.listsTimes = isOpen))}`;
  }

  /** @param {string} [owned] */
  schedule(owned) {
    const mayChange = this.session.mayOperate() || this.session.mayOwn();
    return html`<div class="section-head">
        <h2 id="schedules">Schedules</h2>
        ${
          mayChange && !this.schedules.some((one) => one.tenant === owned)
            ? html`<button @click=${this.addSchedule}>${icon('clock')}Schedule…</button>`
            : nothing
        }
      </div>
      ${
        this.schedules.length === 0
          ? html`<p class="empty">
              ${owned ? `${owned} has no schedule of its own. Operators may back up the whole cluster, which is not shown here.` : 'No backups are scheduled.'}
            </p>`
          : scheduleTable(this.schedules, !!owned, mayChange ? this.open.bind(this) : null)
      }`;
  }

  list() {
    if (!this.backups) return this.loading('Loading the backups');
    if (this.backups.length === 0) return html`<p class="empty">There is no backup yet.</p>`;
    const matching = this.backups.filter((backup) =>
      `${scopeName(scopeOf(backup))} ${backup.backup_id} ${backupKind(backup, this.restores)}`
        .toLowerCase()
        .includes(this.filter),
    );
    return html`${filterField('Filter by name or kind', (text) => (this.filter = text))}${this.table(matching)}`;
  }

  /** @param {Backup[]} backups */
  table(backups) {
    /** @type {Parameters<typeof table<Backup>>[1]} */
    const columns = [
      ['Backup', (backup) => html`${scopeName(scopeOf(backup))}<small class="sub">${backup.backup_id}</small>`],
      ['Created', (backup) => dateTime(backup.created_at)],
      ['Kind', (backup) => backupKind(backup, this.restores)],
      [
        'Size',
        (backup) =>
          backup.parts.length === 0
            ? html`<small class="sub">Part of the cluster's backup</small>`
            : html`${bytes(backup.size_bytes)}<small class="sub">${plural(backup.keys, 'key')}</small>`,
        'num',
      ],
      ['Tested', (backup) => testResult(backup, this.restores, this.status)],
      ['Actions', (backup) => this.actions(backup), 'actions'],
    ];
    return table('backups', columns, backups, { note: (backup) => testError(backup, this.restores) });
  }

  /** @param {Backup} backup */
  actions(backup) {
    /** @param {'verify' | 'try' | 'delete'} kind @param {string} words */
    const item = (kind, words) => ({
      label: `${words}…`,
      destroys: kind === 'delete',
      choose: () => this.open(backupAction(kind, backup.backup_id, !this.session.isStaff())),
    });
    const mayRestore = this.session.mayAdminister() || this.session.mayOwn();
    if (!this.session.maySnapshot() && !this.session.mayOwn()) return nothing;
    const restores = [
      ...(mayRestore && !backup.group
        ? [{ label: 'Restore…', choose: () => this.restore(backup, restoreAction) }]
        : []),
      ...(mayRestore ? [{ label: 'Restore in place…', choose: () => this.restore(backup, restoreInPlaceAction) }] : []),
    ];
    // An owner can only restore their tenant's part of the cluster's backup.
    if (backup.parts.length === 0) return rowMenu(backup.backup_id, restores);
    return rowMenu(backup.backup_id, [
      ...restores,
      { label: 'Download…', choose: () => this.openTransfer(backup) },
      item('verify', 'Verify'),
      item('try', 'Test'),
      ...(this.session.mayOperate() || this.session.mayOwn() ? [item('delete', 'Delete')] : []),
    ]);
  }
}

customElements.define('q-backups', BackupsPage);
