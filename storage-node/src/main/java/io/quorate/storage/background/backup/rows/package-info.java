/**
 * Reads a group's rows, and makes them equal to a wanted state. Backups, restores and reverts share
 * it.
 */
@NullMarked
package io.quorate.storage.background.backup.rows;

import org.jspecify.annotations.NullMarked;
