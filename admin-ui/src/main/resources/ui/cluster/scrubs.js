// @ts-check
// The scrubs of a group's replicas: whether one is running, what the last one found, and starting one. They are polled,
// because they are not part of the live overview.

import { html, nothing } from '../vendor/lit/index.js';
import { asApiError, request } from '../api/api.js';
import { bytes, dateTime, duration, list } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { asCommands, badge, refusal, table } from '../components/parts.js';
import { scrubCommands } from './actions.js';

const REFRESH_MS = 2_000;

/** The result of a replica's last scrub. @param {Api['Scrub']} scrub */
function result(scrub) {
  if (!scrub.ended_at) return 'None since the node started';
  if (!scrub.found_damage) return badge('intact');
  return html`${badge('found_damage')} ${scrub.damaged_files?.length ? `in the ${list(scrub.damaged_files)}` : nothing}`;
}

class Scrubs extends Page {
  static properties = {
    ...Page.properties,
    groupId: { attribute: false },
    scrubs: { state: true },
    busy: { state: true },
    startProblem: { state: true },
  };

  constructor() {
    super();
    this.groupId = '';
    /** @type {Api['ScrubList'] | null} */
    this.scrubs = null;
    this.busy = false;
    /** Unlike the failure of a poll, it stays until the next start. @type {import('../api/api.js').ApiError | null} */
    this.startProblem = null;
    this.refreshMs = REFRESH_MS;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (!changed.has('groupId')) return;
    this.scrubs = null;
    this.clearOutcome();
    this.load();
  }

  clearOutcome() {
    this.outcome = '';
    this.failures = [];
    this.startProblem = null;
  }

  path() {
    return /** @type {const} */ (`/admin/v1/groups/${encodeURIComponent(this.groupId)}/scrubs`);
  }

  async load() {
    const { groupId } = this;
    const scrubs = await this.attempt(() => request('GET', this.path()));
    if (scrubs && groupId === this.groupId) this.scrubs = scrubs;
  }

  async start() {
    const { groupId } = this;
    this.busy = true;
    this.clearOutcome();
    try {
      const scrubs = await request('POST', this.path(), {});
      if (groupId !== this.groupId) return;
      this.scrubs = scrubs;
      if (scrubs.items.length > 0) {
        this.outcome = `A scrub was requested on ${list(scrubs.items.map((scrub) => scrub.node_id))}.`;
      }
      if (scrubs.unanswered.length > 0) {
        this.failures = [`The scrub may not have started on ${list(scrubs.unanswered)}.`];
      }
    } catch (failure) {
      this.startProblem = asApiError(failure);
    } finally {
      this.busy = false;
    }
  }

  render() {
    const mayStart = this.session.mayOperate();
    const unanswered = this.scrubs?.unanswered ?? [];
    return html` <div class="section-head">
        <h2 id="scrubs">Scrubs</h2>
        ${
          mayStart
            ? html`<button ?disabled=${this.busy} @click=${() => this.start()}>
                ${icon('check')}Scrub ${this.groupId}
              </button>`
            : nothing
        }
      </div>
      ${mayStart ? asCommands(scrubCommands(this.groupId)) : nothing} ${this.notices()}
      ${this.startProblem ? refusal(this.startProblem) : nothing}
      ${
        unanswered.length > 0
          ? html`<p class="notice off">
              ${icon('unknown')}<span>${list(unanswered)} did not respond; scrubs there are not shown.</span>
            </p>`
          : nothing
      }
      ${this.list()}`;
  }

  list() {
    if (!this.scrubs) return this.loading('Loading the scrubs', 2);
    if (this.scrubs.items.length === 0) return nothing;
    return table(
      'scrubs',
      [
        ['Node', (scrub) => scrub.node_id],
        ['State', (scrub) => badge(scrub.state)],
        ['Last result', result],
        ['Ended', (scrub) => (scrub.ended_at ? dateTime(scrub.ended_at) : '–')],
        ['Took', (scrub) => (scrub.ended_at ? duration(scrub.duration_ms) : '–'), 'num'],
        ['Read', (scrub) => (scrub.ended_at ? bytes(scrub.bytes) : '–'), 'num'],
      ],
      this.scrubs.items,
    );
  }
}

customElements.define('q-scrubs', Scrubs);
