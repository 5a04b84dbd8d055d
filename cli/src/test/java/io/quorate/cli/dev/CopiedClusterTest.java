package io.quorate.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster's directory that was copied or moved is a cluster of its own, where it is now. */
class CopiedClusterTest {
  @TempDir Path parent;
  private final List<DevCluster> clusters = new ArrayList<>();

  @AfterEach
  void stop() throws IOException, InterruptedException {
    for (DevCluster cluster : clusters) {
      cluster.stop();
    }
  }

  @Test
  void configurationNamesNoDirectory() throws Exception {
    Path original = start("original");
    for (String service : List.of("n1", "n2", "gateway")) {
      assertThat(config(original, service)).doesNotContain(original.toString());
    }
  }

  @Test
  void oldAbsolutePathsAreTakenOverAndOthersStay() throws Exception {
    Path original = start("original");
    clusters.get(0).stop();
    for (String service : List.of("n1", "n2", "gateway")) {
      Path file = original.resolve(service).resolve("config.yaml");
      Files.writeString(
          file,
          Files.readString(file)
              .replaceAll("secret_file: .*", "secret_file: " + original.resolve("cluster.secret"))
              .replaceAll("master_key_file: .*", "master_key_file: /etc/quorate/master.key")
              .replaceAll("data_dir: .*", "data_dir: " + original.resolve(service + "/data")));
    }
    Path moved = Files.move(original, parent.resolve("moved"));
    start("moved");
    assertThat(config(moved, "n2"))
        .contains("secret_file: ../cluster.secret", "data_dir: data", "/etc/quorate/master.key");
    assertThat(config(moved, "gateway"))
        .contains("secret_file: ../cluster.secret", "/etc/quorate/master.key");
  }

  @Test
  void aCopyDoesNotTakeTheOriginalsProcessesForItsOwn() throws Exception {
    Path original = start("original");
    Path copy = copy(original, "copy");
    DevCluster copied = new DevCluster(new DevLayout(copy), _ -> {});
    assertThat(copied.running()).isEqualTo(RunningCluster.NOTHING);
    assertThat(copied.stop()).isFalse();
    assertThat(clusters.get(0).running().processes().values())
        .hasSize(3)
        .allMatch(ProcessRecord::alive);
  }

  private Path start(String name) throws Exception {
    Path directory = parent.resolve(name);
    DevLayout layout = new DevLayout(directory);
    Path launcher = parent.resolve("launcher");
    Files.writeString(launcher, "#!/bin/sh\nexec sleep 100\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    DevCluster cluster = new DevCluster(layout, _ -> {});
    clusters.add(cluster);
    try (Readyz readyz = new Readyz(directory, 0)) {
      var _ =
          cluster.start(
              new DevCluster.Wishes(2, 1, 0, false, null, false),
              new ProcessStarter(layout, launcher, parent),
              null,
              Duration.ofSeconds(10));
      assertThat(readyz.isReady()).isTrue();
    }
    return directory;
  }

  private static String config(Path directory, String service) throws IOException {
    return Files.readString(directory.resolve(service).resolve("config.yaml"));
  }

  private Path copy(Path from, String name) throws IOException {
    Path to = parent.resolve(name);
    try (Stream<Path> files = Files.walk(from)) {
      files.forEach(file -> {
        try {
          Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    }
    return to;
  }
}
