// @ts-check
// The plan of a restore, with the keys that a restore in place would change.

import { html, nothing } from '../vendor/lit/index.js';
import { bytesOf } from '../api/bytes.js';
import { bytes, count, dateTime, duration, list, plural } from '../components/format.js';
import { firstNames } from '../components/parts.js';
import { matchList } from '../components/selection.js';

/** @type {[effect: string, member: keyof Api['RestoreChanges'], words: string][]} */
const EFFECTS = [
  ['undelete', 'undeleted', 'To bring back'],
  ['overwrite', 'overwritten', 'To change'],
  ['delete', 'deleted', 'To delete'],
  ['skip', 'skipped', 'To skip, because the backup lacks their lease'],
];

/** @param {Api['RestorePlan']} plan */
export function restorePlan(plan) {
  const { comparison, prefix, at } = plan;
  if (plan.obstacle) return html`<p class="invalid">The restore can't run: ${plan.obstacle}.</p>`;
  return html`${comparison ? differences(comparison) : nothing}
    <ul>
      <li>
        The backup is of ${dateTime(plan.created_at)} and has ${plural(plan.keys, 'key')}, ${bytes(plan.size_bytes)}.
      </li>
      ${at ? html`<li>Archived changes are replayed up to ${at === 'latest' ? 'the latest one' : dateTime(at)}.</li>` : nothing}
      ${
        plan.kind === 'in_place' && (!comparison || comparison.incomplete)
          ? html`<li class="warn">Up to ${plural(plan.replaced_keys, 'current key')} can be changed or deleted.</li>`
          : nothing
      }
      <li>
        The restore takes about
        ${duration(1000 * plan.estimated_seconds)}${prefix || comparison?.selectors?.length ? ' or less' : ''}${at ? ', and more for the changes' : ''}.
      </li>
    </ul>
    ${matchList('Selected keys', comparison?.selectors ?? [])}${matchList('Matched prefixes', comparison?.matched_prefixes ?? [])}${tenantList(plan.tenants ?? [])}`;
}

/** @typedef {NonNullable<Api['RestorePlan']['tenants']>[number]} PlannedTenant */

/** The tenants of a group's backup. Those that are not restored whole come first. @param {PlannedTenant[]} tenants */
function tenantList(tenants) {
  if (tenants.length === 0) return nothing;
  const isPartial = (/** @type {PlannedTenant} */ tenant) => !!(tenant.skipped || tenant.other_shards);
  const partial = tenants.filter(isPartial);
  return html`<details>
    <summary>
      ${plural(tenants.length, 'tenant')}${partial.length > 0 ? `, ${count(partial.length)} not restored completely` : ''}
    </summary>
    <ul>
      ${[...partial, ...tenants.filter((tenant) => !isPartial(tenant))].map(tenantLine)}
    </ul>
  </details>`;
}

/** @param {PlannedTenant} tenant */
function tenantLine({ name, shards, other_shards: others, groups, skipped }) {
  if (skipped) return html`<li><strong>${name}</strong> is not restored: ${skipped}.</li>`;
  return html`<li>
    <strong>${name}</strong>: ${others ? `shards ${shards}` : 'all shards'}, now in ${list(groups)}.
    ${others ? `Shards ${others} keep their current keys.` : nothing}
  </li>`;
}

/** @param {Api['RestoreComparison']} comparison */
function differences({ changes, keys, incomplete, failure }) {
  if (!changes) return html`<p class="invalid">The restore would fail: ${failure}.</p>`;
  const found = EFFECTS.filter(([, member]) => changes[member] > 0);
  if (found.length === 0) {
    return incomplete
      ? html`<p class="invalid">It is not known which keys would change: ${incomplete}.</p>`
      : html`<strong>No key would change.</strong>`;
  }
  const named = (/** @type {string} */ effect) =>
    (keys ?? []).filter((one) => one.effect === effect).map(({ key }) => bytesOf(key));
  return html`<strong>This will ${incomplete ? 'at least ' : ''}${summary(changes)}.</strong>
    ${incomplete ? html`<p class="invalid">Not all keys were compared: ${incomplete}.</p>` : nothing}
    ${
      keys
        ? html`<ul class="changed-keys">
            ${found.map(
              ([effect, member, words]) =>
                html`<li>${words} (${count(changes[member])}): ${firstNames(named(effect), changes[member])}</li>`,
            )}
          </ul>`
        : html`<p><small>Only the tenant's owners see the names of the keys.</small></p>`
    }`;
}

/** @param {Api['RestoreChanges']} changes */
function summary({ undeleted, overwritten, deleted, skipped }) {
  /** @type {[keys: number, verb: string][]} */
  const parts = [
    [undeleted, 'bring back'],
    [overwritten, 'change'],
    [deleted, 'delete'],
    [skipped, 'skip'],
  ];
  return new Intl.ListFormat('en-GB').format(
    parts
      .filter(([keys]) => keys > 0)
      .map(([keys, verb], index) => `${verb} ${index === 0 ? plural(keys, 'key') : count(keys)}`),
  );
}
