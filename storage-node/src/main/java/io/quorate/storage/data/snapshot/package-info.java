/**
 * The format of snapshot files, their writer and reader, a replica's chain of increments, and the
 * snapshots that a group retains for operators. The package {@code replica} decides when a snapshot
 * or an increment is written.
 */
package io.quorate.storage.data.snapshot;
