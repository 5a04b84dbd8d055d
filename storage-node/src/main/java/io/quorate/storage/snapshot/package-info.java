/**
 * The format of snapshot files, their writer and reader, and the snapshots that a group retains for
 * operators. The package {@code replica} decides when a snapshot is taken.
 */
package io.quorate.storage.snapshot;
