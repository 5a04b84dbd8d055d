/** The backup store: its identity, its manifests, and the encryption of its files. */
@NullMarked
package io.quorate.storage.background.backup.store;

import org.jspecify.annotations.NullMarked;
