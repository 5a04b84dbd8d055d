/** Writes a backup's keys and catalog records into a cluster. */
@NullMarked
package io.quorate.storage.background.backup.restore;

import org.jspecify.annotations.NullMarked;
