// @ts-check
// All groups, to be filtered: there may be a thousand.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { byName, bytes, count } from '../components/format.js';
import { icon } from '../components/icons.js';
import { badge, stateOf, table } from '../components/parts.js';
import { addGroupAction } from './actions.js';
import { contentsText } from './contents.js';
import '../components/change.js';
import './voters.js';

/** @typedef {Api['Group']} Group */

const PAGE = 100;

class Groups extends LitElement {
  static properties = {
    overview: { attribute: false },
    session: { attribute: false },
    query: { attribute: false },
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
    this.query = '';
    this.text = '';
    this.shown = PAGE;
  }

  createRenderRoot() {
    return this;
  }

  showsTroubled() {
    return new URLSearchParams(this.query).get('show') === 'attention';
  }

  /** The groups that match the filter; those that need attention come first. */
  found() {
    const text = this.text.trim().toLowerCase();
    const troubledOnly = this.showsTroubled();
    return this.overview.groups
      .filter((group) => !troubledOnly || needsAttention(group))
      .filter((group) =>
        [
          group.group_id,
          stateOf(group.state).words,
          group.leader ? '' : 'no leader',
          ...group.members.map((member) => member.node_id),
          ...(group.contents?.largest.map((tenant) => tenant.name) ?? []),
        ].some((words) => words.toLowerCase().includes(text)),
      )
      .sort((a, b) => Number(needsAttention(b)) - Number(needsAttention(a)) || byGroupId(a, b));
  }

  render() {
    const found = this.found();
    const troubled = this.overview.groups.filter(needsAttention).length;
    const current = (/** @type {boolean} */ isCurrent) => (isCurrent ? 'page' : nothing);
    return html`<div class="section-head">
        <h1 id="groups">Groups <span class="number">${count(this.overview.groups.length)}</span></h1>
        ${
          this.session.mayOperate()
            ? html`<button class="primary" @click=${() => (this.action = addGroupAction())}>Add a group…</button>`
            : nothing
        }
      </div>
      <div class="section-head">
        <nav class="segments" aria-label="Groups to show">
          <a class="button" href="${ROOT}/ui/groups" aria-current=${current(!this.showsTroubled())}>All</a>
          <a class="button" href="${ROOT}/ui/groups?show=attention" aria-current=${current(this.showsTroubled())}
            >Need attention <span class="number">${count(troubled)}</span></a
          >
        </nav>
        <label class="search"
          >${icon('search')}<span class="sr">Filter by name, state, node or tenant</span>
          <input
            placeholder="Name, node or tenant"
            autocomplete="off"
            autocapitalize="none"
            spellcheck="false"
            @input=${(/** @type {Event & {currentTarget: HTMLInputElement}} */ event) => {
              this.text = event.currentTarget.value;
              this.shown = PAGE;
            }}
        /></label>
      </div>
      ${found.length > 0 ? groupTable(found.slice(0, this.shown)) : html`<p class="empty">${this.text ? 'No group matches the filter.' : 'No group needs attention.'}</p>`}
      ${
        found.length > this.shown
          ? html`<button @click=${() => (this.shown += PAGE)}>Show more of ${count(found.length)}</button>`
          : nothing
      }
      ${this.session.mayOperate() ? html`<q-voters .overview=${this.overview} .session=${this.session}></q-voters>` : nothing}
      ${
        this.action ? html`<q-change .action=${this.action} @closed=${() => (this.action = null)}></q-change>` : nothing
      }`;
  }
}

/** Orders groups by their numbers, after `meta`. @param {Group} a @param {Group} b */
export function byGroupId(a, b) {
  return Number(b.group_id === 'meta') - Number(a.group_id === 'meta') || byName(a.group_id, b.group_id);
}

/** @param {Group} group */
function needsAttention(group) {
  return group.state !== 'healthy';
}

/**
 * One of a group's numbers, or a dash while none of its replicas reports.
 * @param {Group} group @param {number} value @param {(value: number) => string} [format]
 */
export function reported(group, value, format = count) {
  return group.term > 0 ? format(value) : '–';
}

/** The store files and keys of all groups, which are lower bounds while some don't report. @param {Group[]} groups */
export function storeTotals(groups) {
  const known = groups.filter((group) => group.term > 0);
  const silent = groups.length - known.length;
  if (known.length === 0) return '–';
  const keys = known.reduce((sum, group) => sum + group.keys, 0);
  const size = known.reduce((sum, group) => sum + group.size_bytes, 0);
  return silent === 0
    ? html`${bytes(size)}<small class="sub">${count(keys)} keys</small>`
    : html`≥ ${bytes(size)}<small class="sub">${count(silent)} of ${count(groups.length)} groups unknown</small>`;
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
      ['Replicas', replicas],
      ['Tenants', contentsText, 'whole'],
      ['Term', (group) => reported(group, group.term), 'num'],
      ['Max lag', (group) => reported(group, group.max_lag_entries), 'num'],
      ['Keys', (group) => reported(group, group.keys), 'num'],
      ['Store files', (group) => reported(group, group.size_bytes, bytes), 'num'],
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
    ${up === group.members.length ? `${up} up` : `${up} of ${group.members.length} up`}
  </span>`;
}

customElements.define('q-groups', Groups);
