/**
 * A deterministic simulation of the gateway's and the storage node's code, on models of Raft, the
 * network and the disks. It runs in one thread with virtual time, so a seed replays a run exactly.
 *
 * <p>A new operation needs a case in {@code SimulatedClient}, and its meaning in {@code
 * ReferenceState}. A new fault belongs in {@code FaultInjector}. A new {@code Invariant} needs a
 * {@code Mistake} that violates it.
 */
@NullMarked
package io.quorate.system.simulation;

import org.jspecify.annotations.NullMarked;
