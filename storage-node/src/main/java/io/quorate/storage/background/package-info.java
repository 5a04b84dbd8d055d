/**
 * Work beside the data path: backups and the archive of changes, cuts across groups, and scrubs.
 */
package io.quorate.storage.background;
