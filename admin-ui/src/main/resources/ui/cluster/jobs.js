// @ts-check
// Long operations: those that run, live, and on their page also those that have ended.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { count, dateTime, duration, jobWarning, restoredState } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { badge, filterField, stateOf, table } from '../components/parts.js';
import { progressBar } from '../components/progress.js';
import { cancelAction, priorityAction, restartAction } from './actions.js';

/** @typedef {Api['Job']} Job */

const PAGE_ROWS = 100;

/** The kinds of jobs that copy data, and so have a priority. */
const COPYING = /^(backup\.|member\.(add|replace|repair)|node\.drain|tenant\.move|group\.remove)/;

/** @param {Job} job */
function progress(job) {
  if (job.ended_at) {
    const ms = Date.parse(job.ended_at) - Date.parse(job.started_at);
    return job.error ?? `Took ${ms < 1000 ? 'less than 1 s' : duration(ms)}.${restoredState(job)}`;
  }
  return html`${job.error ?? job.progress ?? '–'}${progressBar(job)}`;
}

/** Normal priority is not mentioned. @param {Job} job */
function priority(job) {
  return job.priority === 'normal' ? nothing : html`<small class="sub">${job.priority} priority</small>`;
}

/** A link to the node, group or tenant that a job works on. @param {Job} job */
function subject({ target }) {
  const [, kind, name] = /^(node|group|tenant)\/(.+)$/.exec(target) ?? [];
  return name && target !== 'tenant/system' ? html`<a href="${ROOT}/ui/${kind}s/${name}">${kind} ${name}</a>` : nothing;
}

/** @param {Job} job */
function warning(job) {
  const text = jobWarning(job);
  return text ? html`<p class="notice warn">${icon('warn')}<span>${text}</span></p>` : nothing;
}

/**
 * @param {Job[]} jobs
 * @param {((action: import('../components/change.js').Action) => void) | null} open null: the user can't act on jobs
 */
export function jobTable(jobs, open) {
  /** @type {Parameters<typeof table<Job>>[1]} */
  const columns = [
    ['ID', (job) => job.job_id],
    ['Description', (job) => html`${job.description}<small class="sub">${subject(job)}</small>`, 'whole'],
    ['State', (job) => html`${badge(job.state)}${priority(job)}`],
    ['Started', (job) => html`${dateTime(job.started_at)}<small class="sub name">by ${job.subject}</small>`],
    ['Progress', (job) => html`${progress(job)}${warning(job)}`, 'whole'],
  ];
  if (open) {
    columns.push([
      'Actions',
      (job) =>
        job.state === 'running'
          ? html`<span class="stacked">
              ${
                COPYING.test(job.kind)
                  ? html`<button
                      class="small"
                      aria-label="Change priority of job ${job.job_id}…"
                      @click=${() => open(priorityAction(job))}
                    >
                      Change priority…
                    </button>`
                  : nothing
              }
              <button class="small" @click=${() => open(cancelAction(job.job_id))}>
                Cancel job ${job.job_id}…
              </button></span
            >`
          : nothing,
      'actions',
    ]);
  }
  return table('jobs', columns, jobs);
}

class JobsPage extends Page {
  static properties = { ...Page.properties, jobs: { state: true }, filter: { state: true }, shown: { state: true } };

  constructor() {
    super();
    /** @type {Job[] | null} */
    this.jobs = null;
    this.filter = '';
    this.shown = PAGE_ROWS;
    /** The running jobs at the last load. @type {string | null} */
    this.known = null;
  }

  /** Loads the ended ones when one has begun or ended. */
  willUpdate() {
    const running = this.running()
      .map((job) => job.job_id)
      .join();
    if (running !== this.known) {
      this.known = running;
      this.load();
    }
  }

  running() {
    return this.overview?.jobs ?? [];
  }

  async load() {
    await this.attempt(async () => {
      this.jobs = (await request('GET', '/admin/v1/jobs')).items;
    });
  }

  /** The table shows how it goes on. */
  async done() {
    await this.load();
  }

  render() {
    const live = new Map(this.running().map((job) => [job.job_id, job]));
    const jobs = this.jobs
      ?.map((job) => live.get(job.job_id) ?? job)
      .filter((job) =>
        [job.job_id, job.description, job.kind, job.target, job.subject, stateOf(job.state).words]
          .join(' ')
          .toLowerCase()
          .includes(this.filter),
      );
    return html`<div class="section-head">
        <h1 id="jobs">Jobs</h1>
        ${
          this.session.mayOperate()
            ? html`<button @click=${() => this.open(restartAction(this.overview?.nodes ?? []))}>Restart nodes…</button>`
            : nothing
        }
      </div>
      ${this.notices()} ${filterField('Filter by description, state or user', (text) => (this.filter = text))}
      ${jobs ? this.list(jobs) : this.loading('Loading the jobs')}
      ${
        jobs && jobs.length > this.shown
          ? html`<button @click=${() => (this.shown += PAGE_ROWS)}>Show more of ${count(jobs.length)}</button>`
          : nothing
      }
      ${this.dialog()}`;
  }

  /** @param {Job[]} jobs */
  list(jobs) {
    if (jobs.length === 0) {
      return html`<p class="empty">${this.filter ? 'No job matches the filter.' : 'No job has run yet.'}</p>`;
    }
    return jobTable(jobs.slice(0, this.shown), this.session.mayOperate() ? this.open.bind(this) : null);
  }
}

customElements.define('q-jobs', JobsPage);
