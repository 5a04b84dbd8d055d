// @ts-check
// Moves backup files between the browser and the cluster.

import { ApiError, errorOf, exchange, jsonOf, request } from '../api/api.js';

/**
 * @typedef {object} Transfer
 * @property {string} key empty for the cluster's backup key
 * @property {AbortSignal} signal
 * @property {(done: number, total: number) => void} progress in bytes
 */

const PIECE_BYTES = 1 << 20;

/** @param {string} key @returns {Record<string, string>} */
function keyHeader(key) {
  if (!/^[A-Za-z0-9+/=,]*$/.test(key)) throw new ApiError(0, 'invalid_key', 'The key must be 32 bytes in base64.', '');
  return key ? { 'Quorate-Backup-Key': key } : {};
}

export function newKey() {
  return btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(32))));
}

/** @param {string} backup @param {Transfer} transfer @returns {Promise<Blob>} */
export async function fetchBackup(backup, { key, signal, progress }) {
  const response = await exchange('GET', `/admin/v1/backups/${backup}/file`, { headers: keyHeader(key), signal });
  if (!response.ok || !response.body) throw await errorOf(response);
  const total = Number(response.headers.get('Content-Length'));
  let done = 0;
  const counted = new TransformStream({
    transform(chunk, next) {
      progress((done += chunk.length), total);
      next.enqueue(chunk);
    },
  });
  // The browser keeps a large blob on disk, and fails it unless it has the announced length.
  return new Response(response.body.pipeThrough(counted)).blob().catch(() => {
    throw new ApiError(0, 'no_answer', 'The download broke off. Verify the backup, and try again.', '');
  });
}

/** Resolves when the cluster has checked the file. @param {File} file @param {Transfer} transfer */
export async function sendBackup(file, { key, signal, progress }) {
  if (file.size === 0) throw new ApiError(0, 'empty_file', 'The file is empty.', '');
  let upload = await request('POST', '/admin/v1/backup-uploads', { size_bytes: file.size }, keyHeader(key));
  const path = `/admin/v1/backup-uploads/${upload.upload_id}`;
  try {
    while (!upload.backup) {
      const offset = upload.received_bytes;
      progress(offset, file.size);
      const response = await (offset < file.size
        ? exchange('PUT', `${path}?offset=${offset}`, {
            headers: { 'Content-Type': 'application/octet-stream' },
            body: file.slice(offset, offset + PIECE_BYTES),
            signal,
          })
        : exchange('GET', path, { signal }));
      upload = /** @type {Api['BackupUpload']} */ (await jsonOf(response));
    }
    return upload.backup;
  } catch (failure) {
    // The first failure is the one to show. If this request fails too, the node ends the idle upload by itself.
    await Promise.allSettled([exchange('DELETE', path)]);
    throw failure;
  }
}
