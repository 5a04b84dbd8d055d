/** The records in the backup store by which a rebuild finds and stops the cluster it replaces. */
@NullMarked
package io.quorate.storage.background.backup.takeover;

import org.jspecify.annotations.NullMarked;
