package io.quorate.storage.platform.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node remembers the removal of g2 in epoch 20, for a catalog that goes back. */
final class RemovedGroupsTest {
  @TempDir Path path;

  private static CatalogView listing(long epoch, long knownEpoch) {
    return CatalogView.newBuilder()
        .setEpoch(epoch)
        .addGroups(GroupRecord.newBuilder().setGroupId("g2").setKnownEpoch(knownEpoch))
        .build();
  }

  private DataDirectory afterRemovalAndRestart() {
    try (DataDirectory directory = DataDirectory.open(path, "n1", "test")) {
      directory.recordRemovals(
          CatalogView.newBuilder()
              .setEpoch(20)
              .setCluster(ClusterRecord.newBuilder().addRemovedGroups("g2"))
              .build());
    }
    return DataDirectory.open(path, "n1", "test");
  }

  @Test
  void itReportsTheRemovalOnlyToACatalogThatHasLostIt() {
    try (DataDirectory directory = afterRemovalAndRestart()) {
      CatalogView stale = listing(10, 0);
      CatalogView recovered = listing(1_000, 10);
      directory.recordRemovals(stale);
      directory.recordRemovals(recovered);
      assertThat(directory.identity().removalsLostBy(stale)).isEmpty();
      assertThat(directory.identity().removalsLostBy(recovered)).isEqualTo(Map.of("g2", 20L));
    }
  }

  @Test
  void aNewGroupWithThatIdIsNotReported() {
    try (DataDirectory directory = afterRemovalAndRestart()) {
      assertThat(directory.identity().removalsLostBy(listing(2_000, 1_001))).isEmpty();
      directory.recordRemovals(listing(1_001, 0));
      assertThat(directory.identity().removedGroups()).isEmpty();
    }
  }
}
