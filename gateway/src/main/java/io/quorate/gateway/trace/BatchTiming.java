package io.quorate.gateway.trace;

import io.quorate.gateway.metrics.BatchKind;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.NodeTimes;
import org.jspecify.annotations.Nullable;

/**
 * Timing of a batch's round trip to a storage node, by the monotonic clock.
 *
 * @param sinceNanos when its first operation arrived
 * @param queuedNanos when its first operation was queued for this batch, after any earlier attempts
 * @param error null when the call succeeded
 * @param node the timings that the node reported; null after a failure, or from an older version
 */
public record BatchTiming(
    BatchKind kind,
    String groupId,
    String nodeId,
    int operations,
    long sinceNanos,
    long queuedNanos,
    long sentNanos,
    long answeredNanos,
    @Nullable ErrorCode error,
    @Nullable NodeTimes node) {}
