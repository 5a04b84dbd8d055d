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
  return backup.scheduled
    ? 'Scheduled'
    : restores.some((job) => job.saved_as === backup.backup_id)
      ? 'Before a restore'
      : 'Manual';
}

/** The result of its last test restore. @param {Backup} backup @param {Job[]} restores newest first */
export function testResult(backup, restores) {
  const job = restores.find((one) => one.trial && one.target === `backup/${backup.backup_id}`);
  if (!job) return html`<small>No test on record</small>`;
  return html`${badge(job.state === 'ok' ? 'passed' : job.state)}${
    job.error && html`<small class="sub">${job.error}</small>`
  }`;
}
