/**
 * Erases purged values and tenants from a node's files within a deadline.
 *
 * <ol>
 *   <li>A group records each purge in its replicated state.
 *   <li>After a quarter of the deadline, its leader proposes a <i>round</i> for all purges so far.
 *       The round drops stored responses, and compacts the purged history once nothing holds it.
 *   <li>Each replica that has a finished round in its state makes a <i>pass</i>: it takes a full
 *       snapshot, drops the earlier snapshots and log, and rebuilds its store. The replicas of a
 *       group take {@linkplain io.quorate.storage.background.erase.PassTurns turns}.
 *   <li>The node rewrites its shared log, once for all passes that have dropped their entries.
 * </ol>
 *
 * <p>Every step can be repeated. Waits are measured by the monotonic clock and saved in the {@link
 * io.quorate.storage.background.erase.ErasureLedger}, so they depend on no wall clock, and continue
 * after a restart. Every replica measures them, so they also outlast a leader.
 */
@NullMarked
package io.quorate.storage.background.erase;

import org.jspecify.annotations.NullMarked;
