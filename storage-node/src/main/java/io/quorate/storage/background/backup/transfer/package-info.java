/**
 * Backups as single encrypted files: their format, and the downloads and uploads that a node
 * serves. An upload is untrusted until all of it has been checked.
 */
@NullMarked
package io.quorate.storage.background.backup.transfer;

import org.jspecify.annotations.NullMarked;
