package io.quorate.proto.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.grpc.ReplicaProbe.Result;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class NearestReplicaTest {
  private static final List<String> NODES = List.of("far", "near", "middle");
  private static final long MS = 1_000_000;
  private final NearestReplica nearest = new NearestReplica();
  private long nowNanos;

  @BeforeEach
  void probe() {
    nearest.probed("far", Result.CAUGHT_UP, 80 * MS);
    nearest.probed("near", Result.CAUGHT_UP, MS / 5);
    nearest.probed("middle", Result.CAUGHT_UP, 2 * MS);
  }

  private List<String> targets() {
    return Stream.generate(() -> nearest.target(NODES, nowNanos)).limit(6).toList();
  }

  @Test
  void equallyNearReplicasShareTheReads() {
    nearest.probed("middle", Result.CAUGHT_UP, MS / 2);
    assertThat(targets()).containsOnly("near", "middle");
  }

  @Test
  void onlyALastingDelayMovesTheReads() {
    for (int i = 0; i < NearestReplica.SAMPLES; i++) {
      assertThat(targets()).containsOnly("near");
      nearest.probed("near", Result.CAUGHT_UP, 200 * MS);
    }
    assertThat(targets()).containsOnly("middle");
  }

  @Test
  void aReplicaThatIsBehindServesOnlyIfNoOtherCan() {
    nearest.probed("near", Result.BEHIND, MS / 5);
    nearest.served("near");
    assertThat(targets()).containsOnly("middle");
    nearest.probed("middle", Result.FAILED, 0);
    nearest.probed("far", Result.FAILED, 0);
    assertThat(targets()).containsOnly("near");
  }

  @Test
  void aFailedReadOutweighsProbesForAWhile() {
    nearest.failed("near", nowNanos);
    nearest.probed("near", Result.CAUGHT_UP, MS / 5);
    assertThat(targets()).containsOnly("middle");
    nowNanos += NearestReplica.SUSPECT_NANOS;
    assertThat(targets()).containsOnly("near");
  }

  @Test
  void afterAllHaveFailedEachIsTriedUntilOneServes() {
    NODES.forEach(node -> nearest.failed(node, nowNanos));
    assertThat(targets()).containsAll(NODES);
    nearest.served("far");
    assertThat(targets()).containsOnly("far");
  }

  @Test
  void probesAreRateLimited() {
    assertThat(nearest.takeDueProbes(NODES, 0)).isEqualTo(NODES);
    assertThat(nearest.takeDueProbes(NODES, NearestReplica.PROBE_INTERVAL_NANOS - 1)).isEmpty();
    assertThat(nearest.takeDueProbes(NODES, NearestReplica.PROBE_INTERVAL_NANOS)).isEqualTo(NODES);
  }
}
