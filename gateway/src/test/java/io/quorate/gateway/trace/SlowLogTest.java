package io.quorate.gateway.trace;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.gateway.metrics.BatchKind;
import io.quorate.proto.frame.NodeTimes;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class SlowLogTest {
  private static final long MS = 1_000_000;

  /** An election: the batch itself was fast, but its operations had waited for a leader. */
  @Test
  void earlierAttemptsCount() {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger(SlowLog.class);
    logger.addAppender(lines);
    try {
      SlowLog slow = new SlowLog(() -> 500);
      slow.batch(batch(499));
      slow.batch(batch(2_000));
      slow.batch(batch(3_000));
    } finally {
      logger.detachAppender(lines);
    }
    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "slow batch kind=write group=g1 node=n1 operations=3 ms=2000 earlier_ms=1950"
                + " gateway_queue_ms=10 network_ms=1 node_ms=39 node_queue_ms=2 log_ms=30 apply_ms=7"
                + " skipped=0");
  }

  private static BatchTiming batch(long ms) {
    long now = 1_000_000 * MS;
    return new BatchTiming(
        BatchKind.WRITE,
        "g1",
        "n1",
        3,
        now - ms * MS,
        now - 50 * MS,
        now - 40 * MS,
        now,
        null,
        new NodeTimes(39_000, 2_000, 30_000, 7_000));
  }
}
