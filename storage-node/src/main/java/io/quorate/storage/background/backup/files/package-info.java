/** The backends of a backup store: a shared directory, and an S3 bucket. */
@NullMarked
package io.quorate.storage.background.backup.files;

import org.jspecify.annotations.NullMarked;
