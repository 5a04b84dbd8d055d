/**
 * Finds out what can be restored from a store: the usable backups, and the times that they reach.
 */
@NullMarked
package io.quorate.storage.background.backup.survey;

import org.jspecify.annotations.NullMarked;
