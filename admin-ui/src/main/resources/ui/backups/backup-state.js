// @ts-check
// What the restore jobs say about a backup. The cluster keeps the last 1,000 jobs.

import { html } from '../vendor/lit/index.js';
import { badge } from '../components/parts.js';

/**
 * @typedef {Api['Backup']} Backup
 * @typedef {Api['Job']} Job
 */

/** @param {Backup} backup @param {Job[]} restores */
export function backupKind(backup, restores) {
  if (backup.upload) return 'Uploaded';
  return backup.scheduled
    ? 'Scheduled'
    : restores.some((job) => job.saved_as === backup.backup_id)
      ? 'Before a restore'
      : 'Manual';
}

/** @param {Backup} backup @param {Job[]} restores newest first */
function lastTest(backup, restores) {
  return restores.find((one) => one.trial && one.target === `backup/${backup.backup_id}`);
}

/**
 * The result of its last test. The status also knows of damage that no test has found, and outlasts the jobs.
 * @param {Backup} backup @param {Job[]} restores @param {Api['BackupStatus'] | null} [status]
 */
export function testResult(backup, restores, status) {
  const job = lastTest(backup, restores);
  const known = status?.backups.find((one) => one.backup_id === backup.backup_id);
  if (known && known.state !== 'untested' && (!job || (job.state === 'ok' && known.problem))) return badge(known.state);
  return job ? badge(job.state === 'ok' ? 'passed' : job.state) : html`<small>No test on record</small>`;
}

/** Null unless that test has failed. @param {Backup} backup @param {Job[]} restores */
export function testError(backup, restores) {
  const error = lastTest(backup, restores)?.error;
  return error ? html`<small class="sub">The test failed: ${error}</small>` : null;
}
