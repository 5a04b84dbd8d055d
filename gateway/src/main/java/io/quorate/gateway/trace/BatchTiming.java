package io.quorate.gateway.trace;

import io.quorate.gateway.metrics.BatchKind;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.NodeTimes;
import org.jspecify.annotations.Nullable;

/**
 * Timing of a batch's round trip to a storage node, by the monotonic clock.
 *
 * @param sinceNanos when its first operation came
 * @param queuedNanos when its first operation began to wait for this batch, and no other
 * @param error null when the node did what was asked
 * @param node what the node says; null when it failed, or is an older one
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
