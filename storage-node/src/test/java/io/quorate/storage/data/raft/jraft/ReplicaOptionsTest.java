package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaOptionsTest {
  private final ReplicaOptions options = new ReplicaOptions(800, 1_000);

  @Test
  void aLargeSnapshotIsMadeMoreRarelyButNotTooRarely() {
    assertThat(options.isSnapshotDue(999, 0, 0)).isFalse();
    assertThat(options.isSnapshotDue(1_000, 0, 0)).isTrue();
    assertThat(options.isSnapshotDue(1_000, 1_000, 0)).isTrue();
    assertThat(options.isSnapshotDue(4_999, 5_000, 0)).isFalse();
    assertThat(options.isSnapshotDue(5_000, 5_000, 0)).isTrue();
    assertThat(options.isSnapshotDue(7_999, 1L << 50, 0)).isFalse();
    assertThat(options.isSnapshotDue(8_000, 1L << 50, 0)).isTrue();
    assertThat(options.isSnapshotDue(1_000, 1L << 50, 2L << 30)).isFalse();
    assertThat(options.isSnapshotDue(1_000, 1L << 50, (2L << 30) + 1)).isTrue();
    assertThat(options.isSnapshotDue(999, 1L << 50, 1L << 40)).isFalse();
  }

  /** Followers that sync large entries reply late; JRaft's own lease is 0.9 election timeouts. */
  @Test
  void aLeaderOutlastsRepliesThatTakeLongerThanAnElectionTimeout() {
    TransportNodeOptions node =
        new TransportNodeOptions(() -> {
          throw new AssertionError("no client is needed");
        });
    node.setElectionTimeoutMs(1_000);

    assertThat(node.getLeaderLeaseTimeoutMs()).isGreaterThan(2_000);
  }

  @Test
  void theNewestSnapshotIsMeasured(@TempDir Path directory) throws IOException {
    Files.createDirectories(SnapshotDirectories.of(directory, 7));
    Files.write(SnapshotDirectories.of(directory, 7).resolve("data"), new byte[300]);
    Files.write(SnapshotDirectories.of(directory, 7).resolve("meta"), new byte[20]);
    assertThat(SnapshotDirectories.bytes(directory, 7)).isEqualTo(320);
    assertThat(SnapshotDirectories.bytes(directory, 8)).isZero();
  }
}
