// @ts-check
// What pages have in common: they render into the document, keep the failure of their last request, and ask for
// confirmation in one kind of dialog.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { asApiError, isPassing, request, takeRevocationWarning } from '../api/api.js';
import { nameViews } from '../api/names.js';
import { jobWarning, restoredState } from './format.js';
import { icon } from './icons.js';
import { refusal, skeleton } from './parts.js';
import { progressBar } from './progress.js';
import { secretIn } from './secrets.js';
import './change.js';

/** @typedef {import('./change.js').Action} Action */
/** @typedef {import('./change.js').DoneEvent} DoneEvent */
/** @typedef {import('./change.js').ActionReply} ActionReply */

const FOLLOW_MS = 500;

export class Page extends LitElement {
  static properties = {
    overview: { attribute: false },
    session: { attribute: false },
    problem: { state: true },
    action: { state: true },
    outcome: { state: true },
    followed: { state: true },
    failures: { state: true },
  };

  constructor() {
    super();
    /** The live cluster; users of tenants have none. @type {import('../api/live.js').Overview | null} */
    this.overview = null;
    /** @type {import('../api/session.js').Session} */
    this.session;
    /** @type {import('../api/api.js').ApiError | null} */
    this.problem = null;
    /** @type {Action | null} */
    this.action = null;
    this.outcome = '';
    /** The last outcome that had a warning. */
    this.warned = '';
    /** The running job that the outcome is about; staff see its progress in the overview. @type {Api['Job'] | null} */
    this.followed = null;
    /** Of jobs and of conditions. They stay until the next action, while a refresh clears `problem`. @type {string[]} */
    this.failures = [];
    /** How often the page is read again; 0: only after an action. */
    this.refreshMs = 0;
    this.reading = false;
    /** @type {ReturnType<typeof setInterval> | undefined} */
    this.timer = undefined;
  }

  createRenderRoot() {
    return this;
  }

  connectedCallback() {
    super.connectedCallback();
    nameViews.add(this);
    if (this.refreshMs > 0) this.timer = setInterval(() => this.refresh(), this.refreshMs);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    nameViews.delete(this);
    clearInterval(this.timer);
  }

  /** Not while somebody is asked for something, nor while the last answer is due. */
  async refresh() {
    if (this.reading || this.action || this.session.expired || document.hidden) return;
    this.reading = true;
    try {
      await this.load();
    } finally {
      this.reading = false;
    }
  }

  /** Reads again what the page shows. */
  async load() {}

  /**
   * Does something that may fail, and shows why it did.
   * @template T
   * @param {() => Promise<T>} work
   * @returns {Promise<T | undefined>}
   */
  async attempt(work) {
    try {
      const result = await work();
      this.problem = null;
      return result;
    } catch (failure) {
      this.problem = asApiError(failure);
      return undefined;
    }
  }

  /** Opens a new dialog, even while the last one's closing has not been told yet. @param {Action} action */
  async open(action) {
    this.action = null;
    this.outcome = '';
    this.failures = [];
    await this.updateComplete;
    this.action = action;
  }

  /** An action was done. @param {DoneEvent} event */
  async done(event) {
    await this.follow(event.detail);
  }

  /** Shows an action's outcome, and follows its job to the end. @param {ActionReply | null} reply */
  async follow(reply) {
    const { title, done = 'Done', advice } = this.action ?? {};
    /** A move or a change of members returns its job within its plan. @type {ActionReply} */
    let answer = reply?.job ?? reply ?? {};
    const tenant = new URLSearchParams(this.action?.path.split('?')[1]).get('tenant') ?? this.session.user?.tenant;
    const unconfirmed = takeRevocationWarning();
    const secret = secretIn(answer, tenant);
    if (secret) this.session.showSecret(secret);
    while (answer.job_id && !answer.ended_at && this.isConnected) {
      this.outcome = `${title}: job ${answer.job_id} is running.`;
      const id = answer.job_id;
      this.followed = /** @type {Api['Job']} */ (answer);
      await new Promise((resolve) => setTimeout(resolve, FOLLOW_MS));
      answer = (await this.attempt(() => request('GET', `/admin/v1/jobs/${id}`))) ?? answer;
      if (this.problem && !isPassing(this.problem)) {
        this.outcome = `${title}: job ${answer.job_id} may still be running.`;
        this.followed = null;
        return answer;
      }
    }
    this.followed = null;
    if (answer.error) {
      this.failures = [...this.failures, `${title}: ${answer.error}`];
      this.outcome = '';
    } else {
      const text = answer.state === 'cancelled' ? `Job ${answer.job_id} cancelled` : done;
      this.outcome = `${typeof text === 'function' ? text(answer) : text}.${restoredState(answer)}${jobWarning(answer)}${unconfirmed}`;
      if (advice && answer.state === 'ok') this.outcome = `${this.outcome} ${advice(answer)}`.trim();
      if (jobWarning(answer) || unconfirmed) this.warned = this.outcome;
    }
    await this.load();
    return answer;
  }

  /** An action was not done, since what the page shows has changed. @param {CustomEvent} event */
  async outdated(event) {
    const failure = `${this.action?.title}: ${event.detail.message}`;
    await this.load();
    this.failures = [failure];
  }

  /** What the page has to say about what was done last. */
  notices() {
    const progress = this.followed && !this.overview ? progressBar(this.followed) : nothing;
    const hasWarning = this.outcome === this.warned;
    return html`<div role="status">
        ${
          this.outcome
            ? html`<p class="notice ${this.followed ? 'off' : hasWarning ? 'warn' : 'ok'}">
                ${icon(this.followed ? 'clock' : hasWarning ? 'warn' : 'check')}<span>${this.outcome}${progress}</span>
              </p>`
            : nothing
        }
      </div>
      ${this.failures.map(
        (failure) => html`<p role="alert" class="notice bad">${icon('stop')}<span>${failure}</span></p>`,
      )}
      ${this.problem ? refusal(this.problem) : nothing}`;
  }

  /** Stands for content that is being read, unless that has failed. @param {string} words @param {number} [rows] */
  loading(words, rows) {
    return this.problem ? nothing : skeleton(words, rows);
  }

  dialog() {
    return this.action
      ? html`<q-change
          .action=${this.action}
          @closed=${() => (this.action = null)}
          @done=${(/** @type {CustomEvent} */ event) => this.done(event)}
          @outdated=${(/** @type {CustomEvent} */ event) => this.outdated(event)}
        ></q-change>`
      : nothing;
  }
}
