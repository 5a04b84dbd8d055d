package io.quorate.storage.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Finding;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.ReadCallback;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadProbesTest {
  private final List<ReadCallback> reads = new ArrayList<>();
  private String role = "leader";
  private long nowNanos;
  private final ReadProbes probes = new ReadProbes(() -> nowNanos);

  private final RaftReplica replica =
      (RaftReplica)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {RaftReplica.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "groupId" -> "g1";
                    case "status" ->
                        new RaftReplica.Status(role, 2, null, 9, 1, 1, 9, 2, 0, 0, List.of());
                    case "readIndex" -> reads.add((ReadCallback) arguments[0]);
                    default -> throw new UnsupportedOperationException(method.getName());
                  });

  @Test
  void aLeaderWhoseReadHangsIsReportedUntilTheReadEnds() {
    probeFor(2);
    assertThat(probes.finding("g1")).isEmpty();
    probeFor(1);
    assertThat(probes.finding("g1")).map(Finding::getCode).contains("not_serving");
    assertThat(reads).hasSize(1);

    reads.get(0).ready();

    assertThat(probes.finding("g1")).isEmpty();
  }

  @Test
  void aLeaderThatRejectsReadsIsReportedUntilItStepsDown() {
    for (int second = 0; second < 3; second++) {
      probeFor(1);
      reads.get(second).failed(RaftReplica.Rejection.NOT_LEADER, "it has a backlog");
    }
    assertThat(probes.finding("g1")).isPresent();

    role = "follower";
    probeFor(1);

    assertThat(probes.finding("g1")).isEmpty();
  }

  private void probeFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      probes.probe(List.of(replica));
      nowNanos += TimeUnit.SECONDS.toNanos(1);
    }
  }
}
