// @ts-check
// The lower half of the cluster map: the groups, each with the tenants that fill it.

import { html, nothing } from '../vendor/lit/index.js';
import { repeat } from '../vendor/lit-html/directives/repeat.js';
import { ROOT } from '../api/address.js';
import { bytes, count, plural } from '../components/format.js';
import { icon } from '../components/icons.js';
import { badge, stateOf } from '../components/parts.js';
import { contentsBar, contentsText, sharesOf, tenantLabel } from './contents.js';

/**
 * @typedef {Api['Group']} Group
 * @typedef {import('./contents.js').Scale} Scale
 * @typedef {import('./topology-moves.js').Move} Move
 */

const MAX_TILES = 300;

const STATES_WORST_FIRST = ['unreachable', 'no_quorum', 'degraded', 'healthy'];

/** Orders groups by their state, and then by descending size. @param {Group} a @param {Group} b */
export function worstFirst(a, b) {
  return (
    STATES_WORST_FIRST.indexOf(a.state) - STATES_WORST_FIRST.indexOf(b.state) ||
    (b.contents?.bytes ?? 0) - (a.contents?.bytes ?? 0)
  );
}

/** @param {Group[]} groups @param {Scale} scale @param {Move[]} moves */
export function groupRows(groups, scale, moves) {
  return html`<ul class="map-groups">
    ${groups.map((group) => row(group, scale, moves))}
  </ul>`;
}

/** @param {Group} group @param {Scale} scale @param {Move[]} moves */
function row(group, scale, moves) {
  const { group_id: id, state, leader, contents } = group;
  const shares = sharesOf(group);
  const rate = contents?.operations_per_second;
  return html`<li data-card data-group=${id}>
    <div class="map-group">
      <div class="map-head">
        <a href="${ROOT}/ui/groups/${id}" tabindex="-1">${id}</a>${state === 'healthy' ? nothing : badge(state)}
      </div>
      <small>${leader ? `led by ${leader}` : 'no leader'}</small>
    </div>
    <div class="map-fill">
      ${contents ? contentsBar(group, scale) : nothing}
      <p class="legend">
        ${shares.map(
          (share) =>
            html`<span>${tenantLabel(share, scale, true)} ${share.bytes == null ? nothing : bytes(share.bytes)}</span>`,
        )}
        ${shares.length > 0 ? nothing : id === 'meta' ? 'The catalog: nodes, tenants, users and jobs' : contentsText(group)}
        ${shardMoves(id, moves).map(
          ({ tenant, from, to }) =>
            html`<span class="chip ${to === id ? 'arriving' : 'leaving'}"
              >${icon('arrow')}${tenant} ${to === id ? `from ${from}` : `to ${to}`}</span
            >`,
        )}
      </p>
    </div>
    ${
      contents
        ? html`<div class="map-size">
            <strong>${contents.bytes == null ? 'Size unknown' : bytes(contents.bytes)}</strong>
            ${rate == null ? nothing : html`<small>${plural(rate, 'operation')}/s</small>`}
          </div>`
        : nothing
    }
  </li>`;
}

/** @param {string} id @param {Move[]} moves */
function shardMoves(id, moves) {
  return moves.filter(({ kind, from, to }) => kind === 'shards' && (from === id || to === id));
}

/** Small tiles for many groups. If there are too many, the worst and the largest are shown.
 * @param {Group[]} groups @param {Scale} scale @param {Move[]} moves */
export function groupTiles(groups, scale, moves) {
  const shown = new Set(groups.toSorted(worstFirst).slice(0, MAX_TILES));
  return html`<ul class="map-tiles">
      ${repeat(
        groups.filter((group) => shown.has(group)),
        (group) => group.group_id,
        (group) => tile(group, scale, moves),
      )}
    </ul>
    ${
      groups.length > shown.size
        ? html`<p class="legend">${count(groups.length - shown.size)} more groups are not shown.</p>`
        : nothing
    }`;
}

/** @param {Group} group @param {Scale} scale @param {Move[]} moves */
function tile(group, scale, moves) {
  const { group_id: id, state } = group;
  const { tone, icon: name, words } = stateOf(state);
  const isMoving = group.moves?.length || shardMoves(id, moves).length > 0;
  const label = `${id}: ${words}${isMoving ? ', moving' : ''}. ${contentsText(group)}`;
  return html`<li data-card>
    <a
      class="${tone} ${isMoving ? 'moving' : ''}"
      href="${ROOT}/ui/groups/${id}"
      tabindex="-1"
      data-group=${id}
      aria-label=${label}
      title=${label}
      ><span>${id}${isMoving ? icon('arrow') : nothing}${state === 'healthy' ? nothing : icon(name)}</span
      >${contentsBar(group, scale)}</a
    >
  </li>`;
}
