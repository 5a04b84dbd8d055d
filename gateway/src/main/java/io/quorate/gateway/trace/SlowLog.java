package io.quorate.gateway.trace;

import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.proto.frame.NodeTimes;
import io.quorate.runtime.metrics.LineLimiter;
import java.util.Locale;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Log lines about slow batches of requests, with the milliseconds of each step. Thread-safe. */
public final class SlowLog {
  public static final SlowLog OFF = new SlowLog(() -> 0);

  private static final Logger log = LoggerFactory.getLogger(SlowLog.class);

  private final IntSupplier slowMs;
  private final LineLimiter lines = new LineLimiter(System::nanoTime);

  /**
   * @param slowMs batches that take at least this long are logged; 0 disables the log
   */
  public SlowLog(IntSupplier slowMs) {
    this.slowMs = slowMs;
  }

  public void batch(BatchTiming batch) {
    long nanos = batch.answeredNanos() - batch.sinceNanos();
    long slowNanos = slowMs.getAsInt() * 1_000_000L;
    if (slowNanos == 0 || nanos < slowNanos) {
      return;
    }
    lines.write(skipped ->
        log.warn(
            "slow batch kind={} group={} node={} operations={} ms={} earlier_ms={} gateway_queue_ms={}{}"
                + " skipped={}",
            GatewayMetrics.label(batch.kind()),
            batch.groupId(),
            batch.nodeId(),
            batch.operations(),
            nanos / 1_000_000,
            (batch.queuedNanos() - batch.sinceNanos()) / 1_000_000,
            (batch.sentNanos() - batch.queuedNanos()) / 1_000_000,
            afterwards(batch),
            skipped));
  }

  private static String afterwards(BatchTiming batch) {
    long callMicros = (batch.answeredNanos() - batch.sentNanos()) / 1_000;
    NodeTimes node = batch.node();
    if (node == null) {
      String call = " call_ms=" + callMicros / 1_000;
      return batch.error() == null ? call : call + " error=" + batch.error().code();
    }
    return String.format(
        Locale.ROOT,
        " network_ms=%d node_ms=%d node_queue_ms=%d log_ms=%d apply_ms=%d",
        (callMicros - node.totalMicros()) / 1_000,
        node.totalMicros() / 1_000,
        node.queuedMicros() / 1_000,
        node.loggedMicros() / 1_000,
        node.appliedMicros() / 1_000);
  }
}
