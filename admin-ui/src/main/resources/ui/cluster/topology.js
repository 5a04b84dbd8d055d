// @ts-check
// The cluster map: nodes by zone with their replicas, groups with their tenants, and what is moving. Pointing at a group
// or focusing it marks all its replicas. A large cluster is drawn with marks and tiles instead of names and rows.

import { LitElement, html, nothing } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { count } from '../components/format.js';
import { icon } from '../components/icons.js';
import { keepTabStop, moveFocus } from '../components/roving.js';
import { Scale, tenantLabel } from './contents.js';
import { byGroupId } from './groups.js';
import { groupRows, groupTiles, worstFirst } from './topology-groups.js';
import { moveCards, movesOf } from './topology-moves.js';
import { KINDS, chipFace, zoneList, zonesOf } from './topology-nodes.js';

/** @typedef {import('../api/live.js').Overview} Overview */

const MAX_NAMED_NODES = 15;
const MAX_NAMED_REPLICAS = 120;
const MAX_GROUP_ROWS = 12;

/** What the map draws, computed once for each overview. @param {Overview} overview */
function layout({ nodes, groups: unsorted }) {
  const groups = unsorted.toSorted(byGroupId);
  const moves = movesOf(groups);
  const zones = zonesOf(nodes, groups, moves);
  const replicas = zones.flatMap((zone) => zone.nodes).flatMap((node) => node.replicas);
  return {
    groups,
    moves,
    zones,
    scale: new Scale(groups),
    kinds: new Set(replicas.map((replica) => replica.kind)),
    isDense: nodes.length > MAX_NAMED_NODES || replicas.length > MAX_NAMED_REPLICAS,
  };
}

class Topology extends LitElement {
  static properties = { overview: { attribute: false }, marked: { state: true } };

  constructor() {
    super();
    /** @type {Overview} */
    this.overview;
    /** @type {ReturnType<typeof layout>} */
    this.layout;
    /** The group that has the pointer or the focus. */
    this.marked = '';
    /** The last group that was marked. */
    this.detailed = '';
  }

  createRenderRoot() {
    return this;
  }

  /** @param {Map<string, unknown>} changed */
  willUpdate(changed) {
    if (changed.has('overview')) this.layout = layout(this.overview);
  }

  updated() {
    this.querySelectorAll('.roving').forEach(keepTabStop);
    for (const part of this.querySelectorAll('[data-group]')) {
      part.toggleAttribute('data-marked', part.getAttribute('data-group') === this.marked);
    }
  }

  /** @param {Event} event */
  mark({ target }) {
    this.marked = /** @type {Element} */ (target).closest('[data-group]')?.getAttribute('data-group') ?? '';
    this.detailed = this.marked || this.detailed;
  }

  /** @param {string} labelledBy @param {string} kind @param {unknown} content */
  region(labelledBy, kind, content) {
    return html`<div
      class="roving ${kind}"
      role="group"
      aria-labelledby=${labelledBy}
      aria-describedby="map-keys"
      @keydown=${moveFocus}
      @focusin=${(/** @type {Event & {currentTarget: Element}} */ event) => keepTabStop(event.currentTarget)}
    >
      ${content}
    </div>`;
  }

  render() {
    const { nodes, jobs } = this.overview;
    const { groups, moves, zones, isDense } = this.layout;
    const unmark = () => (this.marked = '');
    const troubled = groups.filter((group) => group.state !== 'healthy').length;
    return html`<section
      class="map"
      aria-labelledby="map"
      @pointerover=${this.mark}
      @focusin=${this.mark}
      @pointerleave=${unmark}
      @focusout=${unmark}
    >
      <div class="section-head">
        <h2 id="map">Cluster map</h2>
        <small id="map-keys">Arrow keys move within the nodes and within the groups.</small>
      </div>
      <div class="map-panel">
        ${moveCards(moves, jobs)}
        <div class="section-head">
          <h3 id="map-nodes">Nodes <span class="number">${count(nodes.length)}</span></h3>
          ${this.replicaLegend()}
        </div>
        ${this.region('map-nodes', isDense ? 'zones dense' : 'zones', zoneList(zones, isDense))}
        <div class="section-head">
          <h3 id="map-groups">Groups <span class="number">${count(groups.length)}</span></h3>
          ${
            troubled > 0
              ? html`<a class="attention" href="${ROOT}/ui/groups?show=attention"
                  >${icon('warn')}${count(troubled)} ${troubled === 1 ? 'needs' : 'need'} attention</a
                >`
              : nothing
          }
        </div>
        ${this.region('map-groups', '', this.groups())}
      </div>
    </section>`;
  }

  /** Explains the kinds of replicas that occur. */
  replicaLegend() {
    const { kinds, isDense } = this.layout;
    const all = /** @type {(keyof typeof KINDS)[]} */ (Object.keys(KINDS));
    const sorted = [...new Set(/** @type {typeof all} */ (['leading', 'following', ...all]))];
    return html`<p class="legend" aria-hidden="true">
      ${sorted
        .filter((kind) => kinds.has(kind))
        .map((kind) =>
          isDense
            ? html`<span><i class="pip ${kind}"></i>${KINDS[kind].words}</span>`
            : html`<span class="chip ${kind}">${chipFace(kind, KINDS[kind].words)}</span>`,
        )}
    </p>`;
  }

  groups() {
    const { groups, scale, moves } = this.layout;
    if (groups.length <= MAX_GROUP_ROWS) return groupRows(groups, scale, moves);
    const detailed = groups.find((group) => group.group_id === this.detailed) ?? groups.toSorted(worstFirst)[0];
    return html`${groupTiles(groups, scale, moves)}
      <p class="legend">
        ${scale.coloured.map((name) => html`<span>${tenantLabel({ name }, scale, true)}</span>`)}
        <span><i class="swatch fill-plain"></i>other large tenants</span>
        <span><i class="swatch fill-rest"></i>small tenants</span>
      </p>
      <div class="map-detail">${groupRows([detailed], scale, moves)}</div>`;
  }
}

customElements.define('q-topology', Topology);
