package io.quorate.storage.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Finding;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeDisksTest {
  private static final long MIB = 1L << 20;

  // The executors drop the measurements, so only the tests set the free space.
  private final DiskSpace data = new DiskSpace(Path.of("data"), task -> {});
  private final DiskSpace stores = new DiskSpace(Path.of("stores"), task -> {});
  private final NodeDisks disks = new NodeDisks(data, Optional.of(stores));

  /** The reserves are 512 and 50 MiB. */
  private void free(long dataMib, long storesMib) {
    data.update(dataMib * MIB, 100_000 * MIB);
    stores.update(storesMib * MIB, 1_000 * MIB);
  }

  private void assertFinding(String code, String setting) {
    assertThat(disks.findings()).extracting(Finding::getCode).containsExactly(code);
    assertThat(disks.findings().get(0).getMessage()).contains(setting);
  }

  @Test
  void aFullStoreDirectoryRejectsWritesUntilItHasSpace() {
    free(50_000, 40);
    assertThat(disks.getAsBoolean()).isTrue();
    assertThat(disks.isNearlyFull()).isTrue();
    assertThat(disks.spaceForDeletions(1).shareBytes()).isEqualTo(15 * MIB);
    assertFinding("disk_full", "node.store_dir");

    free(50_000, 500);
    assertThat(disks.getAsBoolean()).isFalse();
    assertThat(disks.findings()).isEmpty();
  }

  @Test
  void aFullDataDirectoryRejectsWritesToo() {
    free(400, 300);
    assertThat(disks.getAsBoolean()).isTrue();
    assertThat(disks.tightest()).isSameAs(data);
    assertFinding("disk_full", "node.data_dir");
  }

  @Test
  void lowSpaceIsReportedForTheDiskThatTheStatusOmits() {
    free(8_000, 900);
    assertThat(disks.tightest()).isSameAs(stores);
    assertFinding("disk_low", "node.data_dir");
  }

  @Test
  void theSmallerDiskBoundsTheHistory() {
    free(400, 900);
    assertThat(disks.smallestTotalBytes()).isEqualTo(1_000 * MIB);
  }

  @Test
  void aNodeWithOneDiskLeavesLowSpaceToTheGateway() {
    free(8_000, 0);
    assertThat(new NodeDisks(data, Optional.empty()).findings()).isEmpty();
  }
}
