// @ts-check
// Where a tenant's shards are, and the dialogs that move them.

import { html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { options } from '../api/commands.js';
import { priorityField } from '../components/actions.js';
import { bytes, count, dateTime, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { Page } from '../components/page.js';
import { stateOf, table } from '../components/parts.js';
import { progressBar } from '../components/progress.js';

const REFRESH_MS = 2_000;
const MAX_LISTED = 8;

/** @param {Api['ShardRange'] | Api['PlannedShards']} shards */
function range({ first_shard: first, last_shard: last }) {
  return first === last ? `${first}` : `${first}-${last}`;
}

/** @param {Api['MovePlan']} plan */
function planned(plan) {
  if (plan.total_moves === 0) {
    return html`<ul>
      <li>No shard needs to move.</li>
    </ul>`;
  }
  return html`<ul>
    ${plan.moves
      .slice(0, MAX_LISTED)
      .map(
        (move) =>
          html`<li>
            ${
              move.first_shard === move.last_shard
                ? `Shard ${range(move)} of ${move.tenant} moves`
                : `Shards ${range(move)} of ${move.tenant} move`
            }
            from ${move.from} to ${move.to}.
          </li>`,
      )}
    ${plan.total_moves > MAX_LISTED ? html`<li>${count(plan.total_moves)} moves are needed in all.</li>` : nothing}
    <li>About ${bytes(plan.copy_bytes)} are copied.</li>
  </ul>`;
}

/**
 * @param {string} title
 * @param {string} effect
 * @param {string} path
 * @param {string} cli
 * @param {import('../components/change.js').Field[]} fields
 * @returns {import('../components/change.js').Action}
 */
function moveAction(title, effect, path, cli, fields) {
  return {
    title,
    act: title,
    done: (job) => (job.job_id ? 'Shards moved' : 'No shard had to move'),
    method: 'POST',
    path,
    effect: `${effect} Requests pause briefly at each handover.`,
    fields: [...fields, priorityField(false)],
    preview: { path: `${path}?dry_run=true`, body: ({ priority: _, ...members }) => members, show: planned },
    cli: (members) => cli + options(members),
  };
}

/** The groups that can take shards: the healthy ones first, then by ascending size.
 * @param {import('../api/live.js').Overview} overview */
function dataGroups(overview) {
  const size = (/** @type {Api['Group']} */ group) => group.contents?.bytes ?? Number.MAX_VALUE;
  return overview.groups
    .filter((group) => group.group_id !== 'meta')
    .toSorted((a, b) => Number(b.state === 'healthy') - Number(a.state === 'healthy') || size(a) - size(b));
}

/** A group as a choice, with its size and load. @param {Api['Group']} group @param {string} [note] */
function groupChoice({ group_id: id, state, contents }, note) {
  const rate = contents?.operations_per_second;
  const facts = [
    contents?.bytes == null ? 'size unknown' : bytes(contents.bytes),
    rate != null && `${plural(rate, 'operation')}/s`,
    state !== 'healthy' && stateOf(state).words.toLowerCase(),
    note,
  ];
  return [id, `${id}: ${facts.filter(Boolean).join(', ')}`];
}

/**
 * @param {string} group
 * @param {import('../api/live.js').Overview} overview
 * @returns {import('../components/change.js').Action}
 */
function removeGroupAction(group, overview) {
  const choices = [
    ['', 'Choose a group for each tenant automatically'],
    ...dataGroups(overview)
      .filter((other) => other.group_id !== group)
      .map((other) => groupChoice(other)),
  ];
  return {
    ...moveAction(
      `Remove ${group}`,
      'Its tenants move to other groups, and the nodes delete its replicas.',
      `/admin/v1/groups/${group}:remove`,
      `cluster remove-group ${group}`,
      [{ label: 'Move its shards to', member: 'to', choices }],
    ),
    done: `Group ${group} removed`,
    word: group,
  };
}

class TenantShards extends Page {
  static properties = { ...Page.properties, tenant: { attribute: false }, ranges: { state: true } };

  constructor() {
    super();
    this.tenant = '';
    /** @type {Api['ShardRange'][]} */
    this.ranges = [];
    this.refreshMs = REFRESH_MS;
  }

  firstUpdated() {
    this.load();
  }

  async load() {
    this.ranges =
      (await this.attempt(() => request('GET', `/admin/v1/tenants/${this.tenant}/shards`)))?.items ?? this.ranges;
  }

  /** The groups that lack some of the tenant's shards, those that have none first. */
  targets() {
    const used = new Set(this.ranges.map(({ group }) => group));
    const groups = this.overview ? dataGroups(this.overview) : [];
    const partly = used.size > 1 ? groups.filter((group) => used.has(group.group_id)) : [];
    return [
      ...groups.filter((group) => !used.has(group.group_id)).map((group) => groupChoice(group)),
      ...partly.map((group) => groupChoice(group, 'has some of its shards')),
    ];
  }

  move() {
    const choices = this.targets();
    this.open(
      moveAction(
        `Move ${this.tenant}`,
        'The tenant keeps serving while its keys are copied.',
        `/admin/v1/tenants/${this.tenant}:move`,
        `tenant move ${this.tenant}`,
        [
          { label: 'Target group', member: 'to', value: choices[0][0], choices },
          { label: 'Shards', member: 'shards', hint: 'Such as 3 or 0-7; empty for all' },
        ],
      ),
    );
  }

  render() {
    const { overview, ranges } = this;
    const job = overview?.jobs.find(({ kind, target }) => kind === 'tenant.move' && target === `tenant/${this.tenant}`);
    return html`<section>
        <div class="section-head">
          <h2 id="placement">Placement</h2>
          ${
            ranges.length > 0 && this.targets().length > 0 && this.session.mayOperate()
              ? html`<button @click=${() => this.move()}>Move…</button>`
              : nothing
          }
        </div>
        ${this.notices()}
        ${
          job
            ? html`<p class="notice off">
                ${icon('clock')}<span>Job ${job.job_id}: ${job.progress}${progressBar(job)}</span>
              </p>`
            : nothing
        }
        ${
          ranges.length > 0
            ? table(
                'placement',
                [
                  ['Shards', range],
                  ['Group', ({ group }) => html`<a href="${ROOT}/ui/groups/${group}">${group}</a>`],
                  ['Last moved', ({ moved_at: at }) => (at ? dateTime(at) : '–')],
                ],
                ranges,
              )
            : nothing
        }
      </section>
      ${this.dialog()}`;
  }
}

class GroupRemoval extends Page {
  static properties = { ...Page.properties, group: { attribute: false } };

  constructor() {
    super();
    this.group = '';
  }

  render() {
    const { overview } = this;
    if (!overview || this.group === 'meta' || !this.session.mayOperate()) return nothing;
    return html`<section aria-labelledby="removal">
        <div class="section-head">
          <h2 id="removal">Remove this group</h2>
          <button @click=${() => this.open(removeGroupAction(this.group, overview))}>Remove the group…</button>
        </div>
        <p>Its tenants first move to other groups, while they keep serving.</p>
        ${this.notices()}
      </section>
      ${this.dialog()}`;
  }
}

customElements.define('q-shards', TenantShards);
customElements.define('q-group-removal', GroupRemoval);
