/** Tests the files of backups and of the archive, without a restore. */
@NullMarked
package io.quorate.storage.background.backup.check;

import org.jspecify.annotations.NullMarked;
