// @ts-check
// Which tenants fill a group: a bar of their sizes, and the same in words.

import { html, nothing, svg } from '../vendor/lit/index.js';
import { ROOT } from '../api/address.js';
import { bytes, count, plural } from '../components/format.js';
import { table } from '../components/parts.js';

/**
 * @typedef {Api['Group']} Group
 * @typedef {{name: string, isRest?: boolean, shards?: number, bytes?: number | null,
 *   operations_per_second?: number | null}} Share a tenant's part of a group, or that of all unnamed tenants
 */

const COLOURS = 6;

/** So much of a bar is drawn however small its group is, in percent. */
const SHORTEST_BAR = 3;

/** The colours and the scale that all bars of a page share. */
export class Scale {
  /** @param {Group[]} groups */
  constructor(groups) {
    /** @type {Map<string, number>} */
    const sizes = new Map();
    for (const { name, bytes: size } of groups.flatMap((group) => group.contents?.largest ?? [])) {
      if (size) sizes.set(name, (sizes.get(name) ?? 0) + size);
    }
    /** The largest tenants. They are sorted by name, so that they keep their colours while they grow. */
    this.coloured = [...sizes]
      .sort(([, a], [, b]) => b - a)
      .slice(0, COLOURS)
      .map(([name]) => name)
      .sort();
    this.mostBytes = Math.max(1, ...groups.map((group) => group.contents?.bytes ?? 0));
  }

  /** @param {Share} share */
  colour({ name, isRest }) {
    const index = this.coloured.indexOf(name);
    return isRest ? 'fill-rest' : index < 0 ? 'fill-plain' : `fill-${index + 1}`;
  }
}

/** The named tenants, and the others as one. @param {Group} group @returns {Share[]} */
export function sharesOf({ contents }) {
  if (!contents) return [];
  const { tenants, largest, bytes: total } = contents;
  const others = tenants - largest.length;
  if (others === 0) return largest;
  const named = largest.reduce((sum, share) => sum + (share.bytes ?? 0), 0);
  const name = plural(others, largest.length > 0 ? 'other' : 'tenant');
  return [...largest, { name, isRest: true, bytes: total == null ? null : Math.max(0, total - named) }];
}

/** Its length is the group's size beside that of the largest group. @param {Group} group @param {Scale} scale */
export function contentsBar(group, scale) {
  const total = group.contents?.bytes ?? 0;
  const length = Math.max(SHORTEST_BAR, (100 * total) / scale.mostBytes);
  let x = 0;
  return html`<svg class="fill" aria-hidden="true">
    ${sharesOf(group).map((share) => {
      if (!share.bytes || !total) return nothing;
      const [from, width] = [x, (length * share.bytes) / total];
      x += width;
      return svg`<rect class=${scale.colour(share)} x="${from}%" width="${width}%" height="100%"/>`;
    })}
  </svg>`;
}

/** @param {Share} share @param {Scale} scale @param {boolean} [isRoving] whether arrow keys lead to it, not Tab */
export function tenantLabel(share, scale, isRoving) {
  return html`<i class="swatch ${scale.colour(share)}"></i>${
      share.isRest
        ? share.name
        : html`<a href="${ROOT}/ui/tenants/${share.name}" tabindex=${isRoving ? -1 : nothing}>${share.name}</a>`
    }`;
}

/** What a group holds, in a few words without links. @param {Group} group */
export function contentsText(group) {
  if (!group.contents) return group.group_id === 'meta' ? 'Catalog' : 'Unknown';
  const [first, ...others] = group.contents.largest;
  if (!first) return group.contents.tenants === 0 ? 'No tenants' : plural(group.contents.tenants, 'tenant');
  const rest = group.contents.tenants - 1;
  if (rest === 0) return first.name;
  return `${first.name} and ${rest === 1 && others[0] ? others[0].name : plural(rest, 'other')}`;
}

/** The section of a group's page. @param {Group} group @param {Group[]} all they decide the colours */
export function tenantsSection(group, all) {
  const { contents } = group;
  if (!contents) return nothing;
  const scale = new Scale(all);
  scale.mostBytes = contents.bytes || 1;
  /** @type {(value: number | null | undefined, format: (n: number) => string) => string} */
  const measured = (value, format) => (value == null ? '–' : format(value));
  /** @param {Share} share */
  const percent = ({ bytes: size }) => {
    if (!contents.bytes) return '–';
    if (size == null) return group.leader ? 'below 2 %' : '–';
    return `${Math.round((100 * size) / contents.bytes)} %`;
  };
  return html`<section class="contents" aria-labelledby="tenants">
    <h2 id="tenants">Tenants <span class="number">${count(contents.tenants)}</span></h2>
    ${
      contents.tenants === 0
        ? html`<p class="empty">No tenant has shards in this group.</p>`
        : html`${contentsBar(group, scale)}${table(
            'tenants',
            [
              ['Tenant', (share) => tenantLabel(share, scale)],
              ['Shards', (share) => measured(share.shards, count), 'num'],
              ['Size', (share) => measured(share.bytes, bytes), 'num'],
              ['Share', percent, 'num'],
              ['Operations/s', (share) => measured(share.operations_per_second, count), 'num'],
            ],
            sharesOf(group),
          )}`
    }
  </section>`;
}
