// @ts-check
// The storage nodes, and what to do about those that are down.

import { html, nothing } from '../vendor/lit/index.js';
import { repeat } from '../vendor/lit-html/directives/repeat.js';
import { ROOT } from '../api/address.js';
import { request } from '../api/api.js';
import { byName, bytes, count, dateTime, duration, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { explained } from '../components/manual.js';
import { Page } from '../components/page.js';
import { badge, impairments, table, withCode } from '../components/parts.js';
import { drainAction, rejoinAction, removeNodeAction, restartAction } from './actions.js';
import './add-node.js';
import './autopilot.js';
import './leader-zones.js';

/**
 * @typedef {Api['Node']} Node
 * @typedef {import('../api/live.js').Overview} Overview
 */

const MAX_OUTAGES = 3;
const AUTOPILOT_MS = 5_000;

/** @param {Node[]} nodes */
function nodeTable(nodes) {
  const isUp = (/** @type {Node} */ node) => node.state !== 'unreachable';
  return table(
    'nodes',
    [
      ['Node', (node) => html`<a href="${ROOT}/ui/nodes/${node.node_id}">${node.node_id}</a>`],
      [
        'State',
        (node) =>
          html`${badge(node.state)} ${impairments(node).map(badge)} ${node.maintenance ? badge('maintenance') : nothing}
          ${node.drained ? badge('drained') : nothing}`,
      ],
      ['Zone', (node) => node.zone || '–'],
      ['Address', (node) => html`<code>${node.address}</code>`, 'whole'],
      ['Version', (node) => node.version || '–'],
      ['Uptime', (node) => (isUp(node) ? duration(node.uptime_ms) : '–')],
      ['Leaders', (node) => (isUp(node) ? count(node.leaders) : '–'), 'num'],
      ['Replicas', (node) => count(node.replicas), 'num'],
      ['Disk free', (node) => (isUp(node) ? disk(node) : '–'), 'num'],
    ],
    nodes.toSorted((a, b) => Number(isUp(a)) - Number(isUp(b)) || byName(a.node_id, b.node_id)),
    { isDim: (node) => !isUp(node) },
  );
}

/** @param {Node} node */
function disk(node) {
  if (!node.disk_total_bytes) return '–';
  const percent = Math.round((100 * node.disk_free_bytes) / node.disk_total_bytes);
  return html`${bytes(node.disk_free_bytes)} <small>${percent} %</small>`;
}

/**
 * Only a leader that has heard from the node in its current term knows the time.
 * @param {Overview} overview
 * @param {string} id
 */
function lastContact({ groups, checked_at: now }, id) {
  const silences = groups
    .flatMap(({ members }) => members)
    .flatMap((member) => (member.node_id === id ? (member.last_contact_ms ?? []) : []));
  if (silences.length === 0) return hosted(groups, id).length > 0 ? 'No current leader has heard from it.' : '';
  const ms = Math.min(...silences);
  return `Last contact: ${dateTime(new Date(Date.parse(now) - ms).toISOString())}, ${duration(ms)} ago.`;
}

/** The groups that have a replica on the node. @param {Api['Group'][]} groups @param {string} id */
export function hosted(groups, id) {
  return groups.filter((group) => group.members.some((member) => member.node_id === id));
}

/** Whether each replica of the node has another node to go to. @param {Overview} overview @param {string} id */
function isReplaceable({ nodes, groups }, id) {
  const own = hosted(groups, id);
  const usable = nodes.filter((node) => node.state === 'up' && !node.maintenance);
  return own.length > 0 && own.every((group) => usable.some((node) => hosted([group], node.node_id).length === 0));
}

/** The findings of the nodes that run, but have lost the data of their replicas. @param {Overview} overview */
export function lostDirectories({ health, groups }) {
  return health.findings.filter(
    ({ code, subject }) => code.startsWith('data_directory_') && hosted(groups, subject).length > 0,
  );
}

/** A page that shows the nodes that are down or without their data, each with the next step as a button. */
export class OutagePage extends Page {
  static properties = { ...Page.properties, isAdding: { state: true }, autopilot: { state: true } };

  constructor() {
    super();
    this.isAdding = false;
    /** A sentence on what the autopilot does about the nodes that are down. */
    this.autopilot = '';
    this.autopilotDueAt = 0;
  }

  /** @param {Map<string, unknown>} changed */
  updated(changed) {
    const { overview } = this;
    if (!overview || !changed.has('overview') || performance.now() < this.autopilotDueAt) return;
    if (this.downNodes(overview).some((node) => isReplaceable(overview, node.node_id))) this.loadAutopilot();
    else this.autopilot = '';
  }

  async loadAutopilot() {
    this.autopilotDueAt = Infinity;
    this.autopilot = await request('GET', '/admin/v1/autopilot').then(
      ({ enabled, reason }) => (enabled ? `Autopilot: ${reason}.` : 'The autopilot is off, so it replaces no node.'),
      () => "The autopilot's state is unknown.",
    );
    this.autopilotDueAt = performance.now() + AUTOPILOT_MS;
  }

  addButton(kind = '') {
    return html`<button class=${kind} @click=${() => (this.isAdding = true)}>Add node…</button>`;
  }

  /** The nodes that have a row of their own. @param {Overview} overview */
  downNodes({ health, nodes }) {
    return health.state === 'unreachable' ? [] : nodes.filter(({ state }) => state === 'unreachable');
  }

  /** The findings that no row of `outages` reports. @param {Overview} overview */
  otherFindings(overview) {
    const down = new Set(this.downNodes(overview).map((node) => node.node_id));
    const lost = lostDirectories(overview);
    return overview.health.findings.filter(
      (finding) => !lost.includes(finding) && (finding.code !== 'node_unreachable' || !down.has(finding.subject)),
    );
  }

  /** @param {Overview} overview */
  outages(overview) {
    const down = this.downNodes(overview);
    const rows = (/** @type {Node[]} */ nodes) =>
      repeat(
        nodes,
        (node) => node.node_id,
        (node) => this.outage(overview, node),
      );
    const more = down.slice(MAX_OUTAGES);
    return html`${lostDirectories(overview).map((finding) => this.lostDirectory(overview, finding))}${rows(down.slice(0, MAX_OUTAGES))}${
      more.length > 0
        ? html`<details class="commands">
            <summary>Show ${plural(more.length, 'more unreachable node')}</summary>
            ${rows(more)}
          </details>`
        : nothing
    }`;
  }

  /** The remedy names the command only if the node can rejoin. @param {Overview} overview @param {Api['Finding']} finding */
  lostDirectory({ jobs }, { subject: id, code, remedy }) {
    const hasJob = jobs.some((job) => job.target === `node/${id}`);
    return html`<div class="notice bad outage">
      ${icon('stop')}
      <div>
        <strong>Node ${id} runs without its data.</strong> ${explained('findings', code)}
        <span class="sub">${hasJob ? 'A job is copying its replicas.' : withCode(remedy)}</span>
      </div>
      ${
        this.session.mayOperate() && !hasJob && remedy.includes('cluster rejoin')
          ? html`<button @click=${() => this.open(rejoinAction(id))}>Rejoin ${id}…</button>`
          : nothing
      }
    </div>`;
  }

  /** @param {Overview} overview @param {Node} node */
  outage(overview, { node_id: id, maintenance, findings, reached_by: reachedBy }) {
    const [advice, button] = reachedBy?.length
      ? ['It is running, because other nodes reach it. Check its CPU, disk and network, or restart it with its data.']
      : this.remedy(overview, id);
    return html`<div class="notice bad outage">
      ${icon('stop')}
      <div>
        <strong>Node ${id} is unreachable${maintenance ? ', and in maintenance' : ''}.</strong>
        ${lastContact(overview, id)}
        <span class="sub">${advice}</span>
        <details>
          <summary>Details<span class="sr"> of ${id}</span></summary>
          ${findings.map(
            ({ code, message, remedy }) =>
              html`<p>${message}. ${explained('findings', code)}</p>
                <p>${withCode(remedy)}</p>`,
          )}
        </details>
      </div>
      ${this.session.mayOperate() ? button : nothing}
    </div>`;
  }

  /** @param {Overview} overview @param {string} id @returns {[advice: string, button?: unknown]} */
  remedy(overview, id) {
    const { groups, jobs } = overview;
    const own = hosted(groups, id);
    const isStopped = (/** @type {Api['Group']} */ group) => ['no_quorum', 'unreachable'].includes(group.state);
    if (groups.some((group) => isStopped(group) && (group.group_id === 'meta' || own.includes(group)))) {
      return ["Start it again. Without a quorum, its replicas can't be replaced."];
    }
    if (jobs.some((job) => job.target === `node/${id}`)) return ['Its replicas are being moved to other nodes.'];
    if (own.length === 0) {
      return [
        'It has no replicas. If it is lost, remove it.',
        html`<button @click=${() => this.open(removeNodeAction(id))}>Remove ${id}…</button>`,
      ];
    }
    return isReplaceable(overview, id)
      ? [
          `Start it again. If it is lost, replace it: its replicas move to other nodes. ${this.autopilot}`,
          html`<button @click=${() => this.open({ ...drainAction(id), title: `Replace ${id}`, act: `Replace ${id}` })}>
            Replace ${id}…
          </button>`,
        ]
      : ['Start it again. If it is lost, first add a node that can take its replicas.', this.addButton()];
  }

  dialog() {
    return html`${super.dialog()}${
      this.isAdding
        ? html`<q-add-node .overview=${this.overview} @closed=${() => (this.isAdding = false)}></q-add-node>`
        : nothing
    }`;
  }
}

class Nodes extends OutagePage {
  render() {
    const overview = /** @type {Overview} */ (this.overview);
    return html`<div class="section-head">
        <h1 id="nodes">Nodes</h1>
        ${
          this.session.mayOperate()
            ? html`<div class="maker">
                <button @click=${() => this.open(restartAction(overview.nodes))}>Restart nodes…</button>
                ${this.addButton('primary')}
              </div>`
            : nothing
        }
      </div>
      ${this.outages(overview)}${this.notices()}${nodeTable(overview.nodes)}
      ${overview.nodes.some((node) => node.zone) ? html`<q-leader-zones .session=${this.session} .overview=${overview}></q-leader-zones>` : nothing}
      <q-autopilot .session=${this.session} .overview=${overview}></q-autopilot>${this.dialog()}`;
  }
}

customElements.define('q-nodes', Nodes);
