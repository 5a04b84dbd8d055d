// @ts-check
// The actions on one node's snapshot.

import { ApiError, requestFile } from '../api/api.js';
import { curl } from '../api/commands.js';
import { plainAction } from '../components/actions.js';
import { download } from '../components/download.js';
import { bytes, plural } from '../components/format.js';

/** @typedef {import('../components/change.js').Action} Action */

/** The browser holds the whole file before it saves it, because a plain link can't send the session's header. */
const MAX_DOWNLOAD_BYTES = 1 << 30;

/** @param {Api['Snapshot']} snapshot @returns {Record<'verify' | 'download' | 'delete', Action>} */
export function snapshotActions({ group_id: group, snapshot_id: id, node_id: node, size_bytes: size }) {
  const path = `/admin/v1/groups/${group}/snapshots/${id}`;
  const name = `${id} on ${node}`;
  const cli = (/** @type {string} */ verb) => `snapshot ${verb} ${group} ${id} --node ${node}`;
  const file = `${path}/file?node=${node}`;
  const tooLarge =
    size > MAX_DOWNLOAD_BYTES ? `Use the CLI or curl for a snapshot of more than ${bytes(MAX_DOWNLOAD_BYTES)}.` : '';
  return {
    verify: plainAction(
      `Verify ${name}`,
      'The node reads all of it, and compares it with its checksums.',
      'POST',
      `${path}:verify`,
      cli('verify'),
      {
        act: 'Verify',
        body: { node },
        done: (verified) => `Snapshot ${name} is intact: ${plural(verified.keys, 'key')}`,
      },
    ),
    download: {
      title: `Download ${id} from ${node}`,
      act: 'Download',
      done: `Snapshot ${id} downloaded`,
      method: 'GET',
      path: file,
      effect: `The file (${bytes(size)}) is not encrypted, and has ${group === 'meta' ? "the cluster's catalog" : `the keys of all tenants in ${group}`}. The audit log records the download.`,
      warning: () => tooLarge,
      send: async () => {
        if (tooLarge) throw new ApiError(0, 'too_large', tooLarge, '');
        download(`${id}.qsnap`, await requestFile(file));
      },
      cli: cli('download'),
      curl: () => `${curl('GET', file)} -o ${id}.qsnap`,
    },
    delete: plainAction(
      `Delete ${name}`,
      'No key is affected, and the replica keeps the files that it needs to start.',
      'DELETE',
      `${path}?node=${node}`,
      cli('delete'),
      {
        act: 'Delete the snapshot',
        done: `Snapshot ${name} deleted`,
      },
    ),
  };
}
