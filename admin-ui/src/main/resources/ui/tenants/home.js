// @ts-check
// The first page of a tenant's users: usage against the limits, and for owners the backups and kept versions.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { testError, testResult } from '../backups/backup-state.js';
import { dateTime, duration } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { tiles } from '../components/parts.js';
import { connectSection } from './connect.js';
import { readReport, tenantState, usageSections } from './usage.js';
import './halted-deliveries.js';
import '../access/key-expiry.js';
import '../keys/version-rules.js';

const REFRESH_MS = 5_000;

class Home extends Page {
  static properties = { ...Page.properties, report: { state: true }, connects: { state: true } };

  constructor() {
    super();
    /** @type {import('./usage.js').Report | undefined} */
    this.report = undefined;
    /** Whether the help for programs is open. */
    this.connects = false;
    this.refreshMs = REFRESH_MS;
  }

  firstUpdated() {
    this.load();
  }

  async load() {
    this.report = await this.attempt(() => readReport(this.session.user?.tenant ?? ''));
  }

  render() {
    const { report } = this;
    return html`<div class="section-head">
        <div class="title">
          <h1>${this.session.user?.tenant}</h1>
          ${report && tenantState(report.tenant, report.usage?.quota_state)}
        </div>
        <div class="maker">
          <button aria-expanded=${this.connects} @click=${() => (this.connects = !this.connects)}>
            Connect a program
          </button>
          <a class="button primary" href="${ROOT}/ui/keys">Browse keys</a>
        </div>
      </div>
      ${this.connects ? connectSection(this.session) : nothing} ${this.notices()}
      ${
        report?.usage?.quota_state === 'exceeded'
          ? html`<p class="notice bad">
              ${icon('stop')}<span
                >Writes that add to the full quota are rejected. Delete keys, or ask an operator to raise the
                quota.</span
              >
            </p>`
          : nothing
      }
      <q-halted-deliveries .session=${this.session}></q-halted-deliveries>
      ${this.session.isOwner() ? html`<q-expiring-keys></q-expiring-keys>` : nothing}
      ${report ? usageSections(report, this.session) : this.loading('Loading the usage')}
      ${
        this.session.isOwner()
          ? html`<q-last-backup></q-last-backup>
              <q-version-rules .session=${this.session} .tenant=${this.session.user?.tenant}></q-version-rules>`
          : nothing
      }`;
  }
}

/** It is read only once, because listing a backup store is slow. */
class LastBackup extends Page {
  static properties = { ...Page.properties, lists: { state: true } };

  constructor() {
    super();
    /** @type {{backups: Api['Backup'][], restores: Api['Job'][], schedules: Api['BackupSchedule'][]} | undefined} */
    this.lists = undefined;
  }

  async firstUpdated() {
    this.lists = await this.attempt(async () => {
      const [backups, restores, schedules] = await Promise.all([
        request('GET', '/admin/v1/backups'),
        request('GET', '/admin/v1/restores'),
        request('GET', '/admin/v1/backup-schedules'),
      ]);
      return { backups: backups.items, restores: restores.items, schedules: schedules.items };
    });
  }

  render() {
    const { lists } = this;
    const made = lists?.backups.filter((backup) => !backup.upload);
    const last = made?.toSorted((a, b) => Date.parse(b.created_at) - Date.parse(a.created_at))[0];
    const next = lists?.schedules[0]?.next_at;
    /** @type {(time: string, words: (span: string) => string) => unknown} */
    const when = (time, words) =>
      html`${words(duration(Math.abs(Date.now() - Date.parse(time))))}<small class="sub">${dateTime(time)}</small>`;
    return html`<section aria-labelledby="last-backup">
      <div class="section-head">
        <h2 id="last-backup">Backups of this tenant</h2>
        <a href="${ROOT}/ui/backups">Manage backups</a>
      </div>
      ${this.notices()}
      ${
        lists
          ? tiles([
              ['Last backup', last ? when(last.created_at, (span) => `${span} ago`) : 'None'],
              ['Test', last ? [testResult(last, lists.restores), testError(last, lists.restores)] : '–'],
              [
                'Next backup',
                next
                  ? when(next, (span) => (Date.parse(next) > Date.now() ? `in ${span}` : 'Due'))
                  : html`No own schedule<small class="sub">Operators may back up the whole cluster</small>`,
              ],
            ])
          : this.loading('Loading the backups', 1)
      }
    </section>`;
  }
}

customElements.define('q-home', Home);
customElements.define('q-last-backup', LastBackup);
