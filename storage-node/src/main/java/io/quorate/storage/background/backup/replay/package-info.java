/** Finds the archived state of a time, and reads the changes that lead there from a backup. */
@NullMarked
package io.quorate.storage.background.backup.replay;

import org.jspecify.annotations.NullMarked;
