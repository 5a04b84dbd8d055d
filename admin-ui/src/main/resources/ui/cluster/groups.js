// @ts-check
// All groups, to be filtered: there may be a thousand.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { bytes, count, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { badge, stateOf, table } from '../components/parts.js';
import { addGroupAction } from './actions.js';
import '../components/change.js';

/** @typedef {Api['Group']} Group */

const PAGE = 100;

class Groups extends LitElement {
  static properties = {
    overview: { attribute: false },
    session: { attribute: false },
    text: { state: true },
    shown: { state: true },
    action: { state: true },
  };

  constructor() {
    super();
    /** @type {import('../api/live.js').Overview} */
    this.overview;
    /** @type {import('../api/session.js').Session} */
    this.session;
    /** @type {import('../components/change.js').Action | null} */
    this.action = null;
    this.text = '';
    this.shown = PAGE;
  }

  createRenderRoot() {
    return this;
  }

  /** Those whose name, state or leader has the text. */
  found() {
    const text = this.text.trim().toLowerCase();
    return this.overview.groups.filter((group) =>
      [group.group_id, stateOf(group.state).words, group.leader ?? 'no leader'].some((words) =>
        words.toLowerCase().includes(text),
      ),
    );
  }

  render() {
    const found = this.found();
    return html`<div class="section-head">
        <h1 id="groups">Groups <span class="number">${count(this.overview.groups.length)}</span></h1>
        <label class="search"
          >${icon('search')}<span class="sr">Filter by name, state or leader</span>
          <input
            placeholder="Name, state or leader"
            autocomplete="off"
            autocapitalize="none"
            spellcheck="false"
            @input=${(/** @type {Event & {currentTarget: HTMLInputElement}} */ event) => {
              this.text = event.currentTarget.value;
              this.shown = PAGE;
            }}
        /></label>
        ${
          this.session.mayOperate()
            ? html`<button @click=${() => (this.action = addGroupAction())}>Add a group…</button>`
            : nothing
        }
      </div>
      ${found.length > 0 ? groupTable(found.slice(0, this.shown)) : html`<p class="empty">No group is like that.</p>`}
      ${
        found.length > this.shown
          ? html`<button @click=${() => (this.shown += PAGE)}>Show more of ${count(found.length)}</button>`
          : nothing
      }
      ${
        this.action ? html`<q-change .action=${this.action} @closed=${() => (this.action = null)}></q-change>` : nothing
      }`;
  }
}

/** @param {Group[]} groups */
export function groupTable(groups) {
  return table(
    'groups',
    [
      ['Group', (group) => html`<a href="${ROOT}/ui/groups/${group.group_id}">${group.group_id}</a>`],
      ['State', (group) => html`${badge(group.state)}${use(group)}`],
      [
        'Leader',
        (group) => (group.leader ? html`<span class="leader">${icon('leader')}${group.leader}</span>` : 'none'),
      ],
      ['Replicas', (group) => replicas(group), 'whole'],
      ['Term', (group) => count(group.term), 'num'],
      ['Commit', (group) => count(group.committed_index), 'num'],
      ['Applied', (group) => count(group.applied_index), 'num'],
      ['Max lag', (group) => count(group.max_lag_entries), 'num'],
      ['Keys', (group) => count(group.keys), 'num'],
      ['Size', (group) => bytes(group.size_bytes), 'num'],
    ],
    groups,
  );
}

/** Says so if a group does not take the shards of all tenants. @param {Group} group */
function use({ removal_job_id: job, dedicated_to: tenants = [] }) {
  if (job) return html` <small>Job ${job} is removing it</small>`;
  return tenants.length > 0 ? html` <small>Dedicated to ${tenants.join(', ')}</small>` : nothing;
}

/** One mark per replica, and the count in words. @param {Group} group */
function replicas(group) {
  const up = group.members.filter((member) => member.state === 'up').length;
  return html`<span class="replicas">
    <span class="replica-marks" aria-hidden="true"
      >${group.members.map(
        (member) =>
          html`<span
            class="replica-mark ${stateOf(member.state).tone}"
            title="${member.node_id}: ${member.state}"
          ></span>`,
      )}</span
    >
    ${up === group.members.length ? `${up} up` : `${up} of ${plural(group.members.length, 'replica')} up`}
  </span>`;
}

customElements.define('q-groups', Groups);
