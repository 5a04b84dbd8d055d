package io.quorate.storage.data.group;

import io.quorate.proto.op.Limits;

/**
 * Bounds of one group's queues and replies, which apply backpressure: a request that finds its
 * queue full is rejected as overloaded.
 *
 * @param entriesInFlight the maximum number of log entries in flight to a near quorum; a second or
 *     later one is proposed only when it is large
 * @param entryOperations the maximum number of operations batched into one entry
 * @param entryBytes the maximum number of bytes batched into one entry
 * @param queuedOperations capacity of the write queue in operations
 * @param queuedBytes capacity of the write queue in bytes
 * @param waitingReads capacity of the queue of reads that wait for a read-index round
 * @param inlineReads the maximum number of point reads of one round that run on the thread that
 *     completes it, an event loop or the apply thread; more go to the read executor, so as not to
 *     delay that thread
 * @param replyBytes the maximum bytes of keys and values in one reply, apart from its first result
 * @param scanTimeMs the time budget of one scan page
 * @param roundTimeoutMs a read-index round that takes longer no longer blocks the next one
 */
public record GroupLimits(
    int entriesInFlight,
    int entryOperations,
    int entryBytes,
    int queuedOperations,
    long queuedBytes,
    int waitingReads,
    int inlineReads,
    int replyBytes,
    long scanTimeMs,
    long roundTimeoutMs) {

  public static final GroupLimits DEFAULT =
      new GroupLimits(
          4, 512, 512 << 10, 16_384, 32L << 20, 16_384, 64, Limits.MAX_REQUEST_BYTES, 100, 1_000);
}
