package io.quorate.storage.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.platform.identity.NodeIdentity;
import java.nio.file.Path;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class NodeFindingsTest {
  private final NodeIdentity identity =
      new NodeIdentity(
          "n1",
          "",
          "",
          "",
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeMap<>(),
          0,
          new TreeMap<>(),
          new TreeMap<>());

  @Test
  void relaxedAdmissionIsReported() {
    NodeDisks disk = NodeDisks.of(Path.of("."), Optional.empty(), Runnable::run);

    assertThat(
            new NodeFindings(() -> identity, new CatalogFeed(), disk, Optional.empty(), true)
                .current())
        .anyMatch(finding -> finding.getCode().equals("admission_relaxed"));
  }

  /** The file system of /proc has no space, so its reserve is the least one, 16 MiB. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void aFullDiskNamesTheFreeSpaceAtWhichWritesResume() {
    NodeDisks disk = NodeDisks.of(Path.of("/proc"), Optional.empty(), Runnable::run);
    disk.refresh();
    NodeFindings findings =
        new NodeFindings(() -> identity, new CatalogFeed(), disk, Optional.empty(), false);
    assertThat(findings.current()).hasSize(1);
    assertThat(findings.current().get(0).getRemedy()).contains((20 << 20) + " free bytes");
  }
}
