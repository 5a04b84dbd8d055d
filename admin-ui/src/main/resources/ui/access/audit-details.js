// @ts-check
// The details of a line of the audit log. A change has the new value as NAME, and the previous one as old_NAME.

import { html, nothing } from '../vendor/lit/index.js';
import { exactSize, plural } from '../components/format.js';

const OLD = 'old_';
const SHOWN_LINES = 12;
const SIZES = ['max_bytes', 'bytes_per_second'];

/** Defaults that the cluster logs although nobody has set them. The download has them. */
const DEFAULTS = ['trial: false', 'warn percent: from none to 80', 'warn percent: from 80 to none'];

/** An issuer's grant. Only its value can contain a colon. */
const GRANT = /^(.*?)=(.*):([^:]+):([^:]+)$/s;

/** @param {string} name @param {string} value */
function valueText(name, value) {
  if (SIZES.includes(name)) return value.replace(/\d+/g, (digits) => exactSize(Number(digits)));
  const grant = name === 'granted' || name === 'revoked' ? GRANT.exec(value) : null;
  return grant ? `${grant[4]} in ${grant[3]}, for ${grant[1]} = ${grant[2]}` : value;
}

/**
 * @param {string} name
 * @param {Record<string, unknown>} details a name with several values has a list
 * @returns {string[]}
 */
function lines(name, details) {
  const [now, before] = [name, OLD + name].map((member) =>
    [details[member] ?? []].flat().map((value) => valueText(name, String(value))),
  );
  const words = name.replaceAll('_', ' ');
  if (now.length > 1 || before.length > 1) {
    return [
      ...now.map((value) => `${words}: ${value}${before.length > 0 && !before.includes(value) ? ' (added)' : ''}`),
      ...before.filter((value) => !now.includes(value)).map((value) => `${words}: ${value} (removed)`),
    ];
  }
  return [`${words}: ${now[0] || 'none'}${before.length > 0 && before[0] !== now[0] ? ` (was ${before[0]})` : ''}`];
}

/**
 * The counts of a line that sums up equal requests: `deletions` counts the requests, and `deleted` what they deleted.
 * @param {string} action @param {Record<string, unknown>} details
 */
function deletionLines(action, { deletions, deleted }) {
  const requests = Number(deletions) > 1 ? [plural(Number(deletions), 'request')] : [];
  if (action === 'kv.compact') return requests;
  return [[`${plural(Number(deleted), action === 'kv.purge' ? 'version' : 'key')} deleted`, ...requests].join(' by ')];
}

/** @param {string} action @param {Record<string, unknown>} details */
export function auditDetails(action, details) {
  const names = new Set(Object.keys(details).map((name) => (name.startsWith(OLD) ? name.slice(OLD.length) : name)));
  const all = [...names]
    .filter((name) => name !== 'deleted' || !names.has('deletions'))
    .flatMap((name) => (name === 'deletions' ? deletionLines(action, details) : lines(name, details)))
    .filter((line) => !DEFAULTS.includes(line))
    .map((line) => (action === 'api_key.create' && line === 'roles: none' ? 'roles: those of its user' : line));
  const further = all.slice(SHOWN_LINES);
  return html`${all.slice(0, SHOWN_LINES).map((line) => html`<small class="sub">${line}</small>`)}
  ${
    further.length > 0
      ? html`<details>
          <summary><small>${plural(further.length, 'more line')}</small></summary>
          <small class="sub lines">${further.join('\n')}</small>
        </details>`
      : nothing
  }`;
}
