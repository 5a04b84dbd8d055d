/** Readers of the backups and archives that earlier versions wrote. */
@NullMarked
package io.quorate.storage.background.backup.legacy;

import org.jspecify.annotations.NullMarked;
