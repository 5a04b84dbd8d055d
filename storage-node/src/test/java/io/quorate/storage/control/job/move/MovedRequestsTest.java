package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovedRequestsTest {
  private static Outcome write(MoveFixture cluster, String groupId, int number) {
    long epoch = cluster.catalog.view().getEpoch();
    Operation put = new Operation.Put(TENANT, 0, epoch, Condition.ALWAYS, new byte[1], new byte[1]);
    return cluster
        .groups
        .get(groupId)
        .apply(Operation.Idempotent.of(new RequestId(1, number), put));
  }

  @Test
  void aLongCopyOfRequestsCountsAsProgress(@TempDir Path directory) throws IOException {
    MoveFixture cluster = new MoveFixture(directory);
    cluster.groups.values().forEach(group -> group.keepsRequestIds = true);
    List<Outcome> first = IntStream.range(0, 100).mapToObj(n -> write(cluster, "g1", n)).toList();

    cluster.runUntil(() -> {
      cluster.nowMs += 10_000;
      return cluster.job.getEndedAtMs() > 0;
    });

    assertThat(cluster.events).noneMatch(event -> event.hasAbort());
    assertThat(IntStream.range(0, 100).mapToObj(n -> write(cluster, "g2", n))).isEqualTo(first);
  }

  private static void moveAfter(MoveFixture cluster, long waitMs) {
    cluster.groups.values().forEach(group -> group.stampMs += waitMs);
    cluster.finish();
  }

  /** Writes once in g1, and moves to g2 after four minutes and to g3 at this age. */
  private static Outcome writeAndMoveTwice(MoveFixture cluster, long ageMs) {
    cluster.groups.values().forEach(group -> group.keepsRequestIds = true);
    cluster.groups.get("g2").stampMs += 3_600_000;
    Outcome first = write(cluster, "g1", 0);
    moveAfter(cluster, 240_000);
    cluster.groups.get("g2").restartTrusted();
    cluster.job = cluster.catalog.begin("g3", 0, 3);
    moveAfter(cluster, ageMs - 240_000);
    return first;
  }

  @Test
  void aRequestFollowsItsTenantForTenMinutes(@TempDir Path directory) throws IOException {
    MoveFixture cluster = new MoveFixture(directory);

    Outcome first = writeAndMoveTwice(cluster, Limits.DEDUPLICATION_RETENTION_MS - 1);

    assertThat(write(cluster, "g3", 0)).isEqualTo(first);
    assertThat(cluster.groups.get("g3").machine().requests().sizeOf(TENANT).ids()).isOne();
  }

  @Test
  void anOlderRequestIsNotCopiedAgain(@TempDir Path directory) throws IOException {
    MoveFixture cluster = new MoveFixture(directory);

    writeAndMoveTwice(cluster, Limits.DEDUPLICATION_RETENTION_MS + 10);

    assertThat(cluster.keys("g3")).hasSize(1);
    assertThat(cluster.groups.get("g3").machine().requests().count()).isZero();
  }
}
