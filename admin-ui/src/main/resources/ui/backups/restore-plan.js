// @ts-check
// The plan of a restore, with the keys that a restore in place would change.

import { html, nothing } from '../vendor/lit/index.js';
import { bytesOf } from '../api/bytes.js';
import { bytes, count, dateTime, duration, plural } from '../components/format.js';
import { firstNames } from '../components/parts.js';

/** @type {[effect: string, member: keyof Api['RestoreChanges'], words: string][]} */
const EFFECTS = [
  ['undelete', 'undeleted', 'To bring back'],
  ['overwrite', 'overwritten', 'To change'],
  ['delete', 'deleted', 'To delete'],
  ['skip', 'skipped', 'To skip, because of a lease'],
];

/** @param {Api['RestorePlan']} plan */
export function restorePlan(plan) {
  const { comparison, prefix, at } = plan;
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
      ${plan.warning ? html`<li class="warn">Warning: ${plan.warning}.</li>` : nothing}
      <li>
        The restore takes about
        ${duration(1000 * plan.estimated_seconds)}${prefix ? ' or less' : ''}${at ? ', and more for the changes' : ''}.
      </li>
    </ul>`;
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
