/** Runs backup and restore jobs, and monitors the backup store. */
package io.quorate.storage.controller.backup;
