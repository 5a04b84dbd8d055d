package io.quorate.storage.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.catalog.FormatLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The node n1 leads g1, whose other voters are n2 and n3. Every disk has a reserve of 50 MiB. */
final class ReplicaDisksTest {
  private static final long MIB = 1L << 20;
  private static final long TOTAL = 1_000 * MIB;

  private final DiskSpace own = new DiskSpace(Path.of("data"), task -> {});
  private final Map<String, Long> freeMib =
      new HashMap<>(Map.of("n2", 900L, "n3", 900L, "n4", 900L));
  private final List<CompletableFuture<NodeStatus>> longPolls = new ArrayList<>();
  private String withoutMemory = "";
  private String starting = "";
  private final ReplicaDisks disks =
      new ReplicaDisks(
          "n1",
          new NodeDisks(own, Optional.empty()),
          ReplicaDisksTest::catalog,
          (nodeId, request, timeoutMs) -> request.hasKnown() ? longPoll() : status(nodeId));

  private static Optional<CatalogView> catalog() {
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setFormatLevel(FormatLevel.SUPPORTED.number());
    view.addGroupsBuilder()
        .setGroupId("g1")
        .addAllReplicas(List.of("n1", "n2", "n3", "n4"))
        .addLearners("n4");
    return Optional.of(view.build());
  }

  private CompletionStage<NodeStatus> status(String nodeId) {
    if (!freeMib.containsKey(nodeId)) {
      return CompletableFuture.failedStage(new IOException("down"));
    }
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .setDiskFreeBytes(freeMib.get(nodeId) * MIB)
            .setDiskTotalBytes(TOTAL);
    if (!nodeId.equals(starting)) {
      status
          .addReplicasBuilder()
          .setGroupId("g1")
          .setLacksRequestIdMemory(nodeId.equals(withoutMemory));
    }
    return CompletableFuture.completedStage(status.build());
  }

  private CompletionStage<NodeStatus> longPoll() {
    CompletableFuture<NodeStatus> poll = new CompletableFuture<>();
    longPolls.add(poll);
    return poll;
  }

  private boolean isFullAfterSeconds(int seconds) {
    own.update(900 * MIB, TOTAL);
    for (int i = 0; i < seconds; i++) {
      disks.tick(Map.of("g1", 0L));
    }
    return disks.isFull("g1");
  }

  @Test
  void aReplicaThatIsStillStartingLimitsDeletionsAndJobs() {
    freeMib.put("n2", 40L);
    starting = "n2";
    assertThat(isFullAfterSeconds(2)).isFalse();
    assertThat(disks.spaceOf("g1").isDiskFull()).isTrue();
    assertThat(disks.aboveReserveBytes("g1")).isNegative();
  }

  @Test
  void oneFullFollowerStopsNoWrites() {
    freeMib.put("n2", 40L);
    assertThat(isFullAfterSeconds(2)).isFalse();
  }

  @Test
  void twoFullFollowersStopWritesUntilOneHasSpace() {
    freeMib.putAll(Map.of("n2", 40L, "n3", 40L));
    assertThat(isFullAfterSeconds(2)).isTrue();
    freeMib.put("n3", 200L);
    assertThat(isFullAfterSeconds(2)).isFalse();
  }

  @Test
  void aFullFollowerStopsWritesWhileTheOtherIsDown() {
    freeMib.put("n2", 40L);
    assertThat(isFullAfterSeconds(2)).isFalse();
    freeMib.remove("n3");
    assertThat(isFullAfterSeconds(7)).isTrue();
  }

  @Test
  void anyReplicaWithoutMemoryLimitsRequestIdsUntilItHasSome() {
    withoutMemory = "n4";
    assertThat(isFullAfterSeconds(2)).isFalse();
    assertThat(disks.lacksRequestIdMemory("g1")).isTrue();
    withoutMemory = "";
    assertThat(isFullAfterSeconds(2)).isFalse();
    assertThat(disks.lacksRequestIdMemory("g1")).isFalse();
  }

  @Test
  void aFollowerWithAmpleSpaceCountsUntilItsLongPollFails() {
    freeMib.putAll(Map.of("n2", 40L, "n3", 9_000L));
    assertThat(isFullAfterSeconds(35)).isFalse();
    assertThat(longPolls).hasSize(1);

    freeMib.remove("n3");
    longPolls.get(0).completeExceptionally(new IOException("down"));
    assertThat(isFullAfterSeconds(1)).isTrue();
  }

  @Test
  void aLongPollReportsADiskThatHasFilled() {
    freeMib.putAll(Map.of("n2", 40L, "n3", 9_000L));
    assertThat(isFullAfterSeconds(3)).isFalse();

    longPolls.get(0).complete(status("n2").toCompletableFuture().join());
    assertThat(isFullAfterSeconds(1)).isTrue();
  }

  @Test
  void writesSinceTheLastReportCount() {
    freeMib.putAll(Map.of("n2", 60L, "n3", 60L));
    assertThat(isFullAfterSeconds(2)).isFalse();
    own.update(880 * MIB, TOTAL);
    assertThat(disks.isFull("g1")).isTrue();
    disks.tick(Map.of("g1", 0L));
    assertThat(disks.isFull("g1")).as("before the next reports are used").isTrue();
  }
}
