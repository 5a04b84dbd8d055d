package io.quorate.storage.platform.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.node.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormatLevelGuardTest {
  @TempDir Path directory;

  @Test
  void aKnownLevelIsRecordedAndNeverFalls() {
    FormatLevelGuard guard = new FormatLevelGuard(directory);
    guard.observe(view(FormatLevel.RECOVERY.number()));
    new FormatLevelGuard(directory).observe(view(0));

    assertThat(guard.refusal()).isNotDone();
    assertThat(directory.resolve("format-level")).hasContent("3\n");
  }

  @Test
  void anUnknownLevelStopsTheNode() {
    FormatLevelGuard guard = new FormatLevelGuard(directory);
    guard.observe(view(99));

    assertThat(guard.refusal()).isCompletedWithValueMatching(why -> why.contains("level 99"));
  }

  @Test
  void aNodeDoesNotStartOnDataOfAnUnknownLevel() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, "dev", 1, 1)) {
      new FormatLevelGuard(Files.createDirectories(cluster.directoryOf("n1"))).observe(view(99));

      assertThatThrownBy(() -> cluster.start("n1"))
          .isInstanceOf(IdentityException.class)
          .hasMessageContaining("the cluster has format level 99");
    }
  }

  private static CatalogView view(int level) {
    return CatalogView.newBuilder()
        .setCluster(ClusterRecord.newBuilder().setFormatLevel(level))
        .build();
  }
}
