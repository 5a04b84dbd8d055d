/**
 * Runs the steps of backup and restore jobs on the leaders of groups, and monitors the backup
 * store. {@code NodeBackups} is the entry point. The formats, and the code that reads and writes
 * the store, are in {@code storage.backup}. The decisions to accept and advance a job are in {@code
 * admin}.
 */
package io.quorate.storage.controller.backup;
