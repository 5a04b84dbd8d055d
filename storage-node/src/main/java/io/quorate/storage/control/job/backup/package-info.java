/**
 * The jobs that back up and restore tenants, their schedules, and the monitor of the backup store.
 * The formats, and the code that reads and writes the store, are in {@code background.backup}.
 */
package io.quorate.storage.control.job.backup;
