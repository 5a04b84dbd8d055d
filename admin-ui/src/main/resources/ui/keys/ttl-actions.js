// @ts-check
// Changes of a key's TTL. They send no value, so they also work for values that the editor can't show.

import { argument, bytesOf, escaped, label } from '../api/bytes.js';
import { curl, quoted } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { single } from './kv.js';

/** @typedef {import('../api/api.js').Exchange} Exchange */
/** @typedef {import('./draft.js').Stored} Stored */

/** @param {Exchange} exchange @param {Stored} stored @returns {import('../components/change.js').Action} */
export function expireAction(exchange, { key, lease, mod_revision: revision }) {
  const name = bytesOf(key);
  const path = `/v1/kv/${escaped(name)}?op=expire`;
  return {
    title: `Set the TTL of ${label(name)}`,
    act: 'Set TTL',
    done: 'TTL set',
    effect: `The key is deleted after this time, counted from now${lease ? `, or earlier if its lease ${lease} ends` : ''}.`,
    method: 'POST',
    path,
    fields: [
      { label: 'Time to live', member: 'ttl', kind: 'duration', required: true, hint: 'Such as 30s, 5m, 2h or 1d' },
    ],
    send: ({ ttl }) => single(exchange, { expire: { key, ttl, if_match: [revision] } }),
    cli: ({ ttl = '' }) => `kv expire --if-revision ${revision} ${argument(name)} ${quoted(ttl)}`,
    curl: ({ ttl }) =>
      curl('POST', `${path}&ttl=${encodeURIComponent(ttl)}`, undefined, { 'If-Match': `"${revision}"` }),
  };
}

/** @param {Exchange} exchange @param {Stored} stored */
export function persistAction(exchange, { key, lease, mod_revision: revision }) {
  const name = bytesOf(key);
  return plainAction(
    `Remove the TTL of ${label(name)}`,
    lease ? `The key is still deleted when its lease ${lease} ends.` : 'The key no longer expires.',
    'POST',
    `/v1/kv/${escaped(name)}?op=persist`,
    `kv persist --if-revision ${revision} ${argument(name)}`,
    {
      act: 'Remove TTL',
      done: 'TTL removed',
      headers: { 'If-Match': `"${revision}"` },
      send: () => single(exchange, { persist: { key, if_match: [revision] } }),
    },
  );
}
