// @ts-check
// Several prefixes and patterns, which select the keys of a restore in place or of a revert.

import { html, nothing } from '../vendor/lit/index.js';
import { bytesOf, label } from '../api/bytes.js';
import { quoted } from '../api/commands.js';
import { count, plural } from './format.js';

/** @typedef {{prefixes?: string[], patterns?: string[]}} Selection */

/** The most matched prefixes that a preview lists. */
export const MAX_MATCHED = 100;

/** @type {import('./change.js').Field[]} */
export const PAUSE_FIELDS = [
  { label: 'Online: change the keys one by one, without a pause', member: 'online', kind: 'check' },
  { label: 'Kubernetes’ controller managers are stopped', member: 'controllers_stopped', kind: 'check' },
];

/** @type {import('./change.js').Field[]} */
export const SELECTION_FIELDS = [
  { label: 'Several prefixes, one a line', member: 'prefixes', kind: 'rows' },
  {
    label: 'Patterns, one a line: * is any text without a slash, and a final slash includes all keys below',
    member: 'patterns',
    kind: 'rows',
    hint: '/registry/*/shop/',
  },
];

/** All prefixes, and then all patterns. @param {Selection} selection */
export function selectors({ prefixes = [], patterns = [] }) {
  return [...prefixes, ...patterns];
}

/** As options of the CLI, each after a space. @param {Selection} selection */
export function selectionOptions({ prefixes = [], patterns = [] }) {
  return [
    ...prefixes.map((prefix) => ` --prefix=${quoted(prefix)}`),
    ...patterns.map((pattern) => ` --pattern=${quoted(pattern)}`),
  ].join('');
}

/** The counts of a preview by prefix or pattern. @param {string} heading @param {Api['KeyMatch'][]} matches */
export function matchList(heading, matches) {
  if (matches.length === 0) return nothing;
  return html`<details open>
    <summary>${heading}${matches.length < MAX_MATCHED ? '' : ` (the first ${MAX_MATCHED})`}</summary>
    <ul class="changed-keys">
      ${matches.map(matchLine)}
    </ul>
  </details>`;
}

/** @param {Api['KeyMatch']} match */
function matchLine({ name, keys, changes }) {
  /** @type {[keys: number, verb: string][]} */
  const effects = [
    [changes.undeleted, 'bring back'],
    [changes.overwritten, 'change'],
    [changes.deleted, 'delete'],
    [changes.skipped, 'skip'],
  ];
  const words = effects.filter(([some]) => some > 0).map(([some, verb]) => `, ${count(some)} to ${verb}`);
  return html`<li class=${keys === 0 ? 'warn' : ''}>
    <code>${label(bytesOf(name))}</code>: ${plural(keys, 'key')}${words.join('')}
  </li>`;
}

/** Adds the matched prefixes of a page to those of earlier pages.
 * @param {Map<string, Api['KeyMatch']>} sums @param {Api['KeyMatch'][]} matches */
export function addMatches(sums, matches) {
  for (const match of matches) {
    const id = JSON.stringify(match.name);
    const sum = sums.get(id);
    if (sum) {
      sum.keys += match.keys;
      for (const effect of /** @type {const} */ (['undeleted', 'overwritten', 'deleted', 'skipped'])) {
        sum.changes[effect] += match.changes[effect];
      }
    } else if (sums.size < MAX_MATCHED) {
      sums.set(id, match);
    }
  }
}
