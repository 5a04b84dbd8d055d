/**
 * Keeps counters from going back when history is lost, and has the job that raises them after a
 * rollback of all disks.
 */
package io.quorate.storage.control.job.raise;
