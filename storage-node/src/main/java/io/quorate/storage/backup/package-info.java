/** Backup and restore of tenants: the backup store, and copying keys to and from it. */
package io.quorate.storage.backup;
