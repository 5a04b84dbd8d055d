package io.quorate.storage.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.RaftReplica.Status;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftMetricsTest {
  private long nowMs;
  private long statusReads;

  @Test
  void aScrapeReadsTheStatusOnce(@TempDir Path directory) {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    RaftMetrics metrics =
        new RaftMetrics(registry, replica(), new SnapshotArchive(directory, "g1", 1), () -> nowMs);

    registry.getMeters().stream()
        .map(Meter::measure)
        .forEach(values -> assertThat(values.iterator().next().getValue()).isNotNaN());
    assertThat(statusReads).isEqualTo(1);

    nowMs += RaftMetrics.STATUS_AGE_MS;
    assertThat(registry.get("quorate_group_term").gauge().value()).isEqualTo(2);
    metrics.close();
  }

  @Test
  void aGroupsRowHasTermLogLagAndVoters() {
    assertThat(GroupSampler.row(status(7))).containsExactly(7, 4_096, 30, 2, 1);
  }

  /** Its term is the number of times that its status was read. */
  private RaftReplica replica() {
    return (RaftReplica)
        Proxy.newProxyInstance(
            RaftReplica.class.getClassLoader(),
            new Class<?>[] {RaftReplica.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "groupId" -> "g1";
                  case "timesLed" -> 0L;
                  case "status" -> status(++statusReads);
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private static Status status(long term) {
    List<Member> members =
        List.of(
            new Member("n1", false, 100, 101, true),
            new Member("n2", false, 70, 71, false),
            new Member("n3", true, 0, 0, false));
    return new Status("leader", term, "n1", 100, 100, 1, 100, term, 4_096, 0, members);
  }
}
