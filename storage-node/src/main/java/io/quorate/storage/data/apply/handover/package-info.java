/**
 * The state machine's side of a move: the export of shards, their import, and the clean-up. The
 * package {@code control.job.move} describes the protocol.
 */
package io.quorate.storage.data.apply.handover;
