package io.quorate.storage.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.proto.frame.NodeTimes;
import io.quorate.storage.data.group.EntryObserver.Observation;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class SlowWritesTest {
  private static final long MS = 1_000_000;

  private final Logger logger = (Logger) LoggerFactory.getLogger(SlowWrites.class);
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private long pausedMs;
  private long nanos;
  private final SlowWrites slow = new SlowWrites(() -> 200, registry, () -> pausedMs, () -> nanos);

  @BeforeEach
  void capture() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void release() {
    logger.detachAppender(appender);
  }

  @Test
  void aSlowSyncIsLoggedAndExplainsTheWrite() {
    Observation entry = slow.proposed();
    sync(300);
    apply(entry, 2, 305, 4);

    assertThat(lines())
        .containsExactly(
            "slow log sync ms=300 gc_ms=0 skipped=0",
            "slow write group=g1 waited_for=sync operations=3 bytes=90 ms=311 queue_ms=2"
                + " sync_ms=300 quorum_ms=5 apply_ms=4 gc_ms=0 skipped=0");
  }

  @Test
  void fastSyncsOfOtherGroupsAndEarlierStallsExplainNothing() {
    sync(150);
    pausedMs += 400;
    Observation entry = slow.proposed();
    for (int i = 0; i < 100; i++) {
      sync(3);
    }
    apply(entry, 0, 300, 0);

    assertThat(count("quorum")).isEqualTo(3);
  }

  @Test
  void onlyThePartOfAStallAfterTheProposalCounts() {
    slow.syncStarts();
    nanos += 999 * MS;
    Observation entry = slow.proposed();
    nanos += MS;
    slow.synced(1_000 * MS);
    apply(entry, 0, 301, 0);

    assertThat(lines()).last().asString().contains("waited_for=quorum", "sync_ms=1 quorum_ms=300");
  }

  @Test
  void aStallThatOutlastsTheCommitExplainsNothing() {
    Observation entry = slow.proposed();
    sync(400);
    apply(entry, 0, 300, 110);

    assertThat(count("quorum")).isEqualTo(3);
  }

  @Test
  void aPauseBeforeASyncDoesNotExcuseTheDisk() {
    pausedMs += 400;
    sync(300);

    assertThat(lines()).containsExactly("slow log sync ms=300 gc_ms=0 skipped=0");
  }

  @Test
  void aPauseDuringASyncIsNotTheDisksFault() {
    Observation entry = slow.proposed();
    slow.syncStarts();
    pausedMs += 290;
    nanos += 300 * MS;
    slow.synced(300 * MS);
    apply(entry, 0, 301, 0);

    assertThat(count("gc")).isEqualTo(3);
    assertThat(lines()).contains("slow log sync ms=300 gc_ms=290 skipped=0");
  }

  @Test
  void allSlowWritesAreCountedAndOneASecondIsLogged() {
    apply(slow.proposed(), 199, 0, 0);
    apply(slow.proposed(), 200, 0, 0);
    apply(slow.proposed(), 0, 1, 500);
    nanos += 1_000 * MS;
    apply(slow.proposed(), 0, 1, 500);

    assertThat(count("queue")).isEqualTo(3);
    assertThat(count("apply")).isEqualTo(6);
    assertThat(lines()).hasSize(2).last().asString().endsWith("skipped=1");
  }

  @Test
  void realCollectionsCount() {
    CollectorPauses pauses = new CollectorPauses();
    long before = pauses.totalMs();
    for (int i = 0; i < 1_000 && pauses.totalMs() == before; i++) {
      System.gc();
    }

    assertThat(pauses.totalMs()).isGreaterThan(before);
  }

  @Test
  void zeroTurnsItOff() {
    SlowWrites off = new SlowWrites(() -> 0, registry);
    off.synced(9_000 * MS);
    apply(off.proposed(), 9_000, 9_000, 9_000);

    assertThat(lines()).isEmpty();
  }

  private void sync(long ms) {
    slow.syncStarts();
    nanos += ms * MS;
    slow.synced(ms * MS);
  }

  private static void apply(Observation entry, long queueMs, long logMs, long applyMs) {
    long totalMs = queueMs + logMs + applyMs;
    entry.applied(
        "g1",
        3,
        90,
        new NodeTimes(totalMs * 1_000, queueMs * 1_000, logMs * 1_000, applyMs * 1_000));
  }

  private double count(String cause) {
    return registry.get("quorate_slow_writes").tag("waited_for", cause).counter().count();
  }

  private List<String> lines() {
    return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
