package io.quorate.model.catalog;

import io.quorate.internal.v1.HistoryPoint;

/**
 * The copy of shards that the target of a move has found equal to the frozen source.
 *
 * @param frozenAt the source has the shards' history up to this point
 * @param sealedAt the target has it from this point, whose revision is higher
 * @param lastCommit the highest commit number of a transaction over several groups in either group
 */
public record VerifiedCopy(
    HistoryPoint frozenAt, HistoryPoint sealedAt, long keys, long bytes, long lastCommit) {}
