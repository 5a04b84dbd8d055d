/** The files of the change archive, and their writing by the leaders of groups. */
@NullMarked
package io.quorate.storage.background.backup.archive;

import org.jspecify.annotations.NullMarked;
