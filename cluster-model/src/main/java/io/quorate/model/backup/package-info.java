/**
 * What the CLI, gateways and storage nodes share about backups: reading a store, and checking a
 * restore.
 */
@NullMarked
package io.quorate.model.backup;

import org.jspecify.annotations.NullMarked;
