/** Commands for a group's snapshots and for the compaction of its history. */
package io.quorate.cli.snapshot;
