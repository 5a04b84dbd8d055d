package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Condition;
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

    cluster.runUntil(
        () -> {
          cluster.nowMs += 10_000;
          return cluster.job.getEndedAtMs() > 0;
        });

    assertThat(cluster.events).noneMatch(event -> event.hasAbort());
    assertThat(IntStream.range(0, 100).mapToObj(n -> write(cluster, "g2", n))).isEqualTo(first);
  }
}
