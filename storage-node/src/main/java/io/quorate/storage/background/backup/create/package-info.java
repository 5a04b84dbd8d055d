/** Writes and completes backups, and deletes those that a schedule does not keep. */
@NullMarked
package io.quorate.storage.background.backup.create;

import org.jspecify.annotations.NullMarked;
