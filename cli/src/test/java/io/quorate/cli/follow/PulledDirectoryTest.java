package io.quorate.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running pull has written the file {@code a}. */
class PulledDirectoryTest {
  @TempDir Path home;
  private Path root;
  private PullWorkspace workspace;
  private PulledDirectory directory;

  @BeforeEach
  void start() throws IOException {
    root = home.toRealPath().resolve("conf");
    workspace = PullWorkspace.open(root);
    directory = new PulledDirectory(workspace, "p/", new FileOptions(), line -> {});
    pull("a", "1");
  }

  @AfterEach
  void stop() throws IOException {
    workspace.close();
  }

  private void pull(String name, String value) throws IOException {
    directory.apply(directory.plan(Map.of(name, value.getBytes(UTF_8))), false);
  }

  private void remove(Path path) throws IOException {
    Files.move(path, home.resolve("removed"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"conf", "conf/.quorate"})
  void aRemovedDirectoryIsWrittenAndLockedAgain(String name) throws IOException {
    remove(home.resolve(name));
    pull("a", "2");
    assertThat(root.resolve("a")).hasContent("2");
    assertThatThrownBy(() -> PullWorkspace.open(root)).hasMessageContaining("another pull");
  }

  @Test
  void aLinkToAnotherDirectoryIsFollowed() throws IOException {
    remove(root);
    Files.createSymbolicLink(root, Files.createDirectory(home.resolve("next")));
    pull("a", "1");
    assertThat(home.resolve("next/a")).hasContent("1");
  }

  @Test
  void aForeignFileInTheNewDirectoryStays() throws IOException {
    remove(root);
    Files.writeString(Files.createDirectory(root).resolve("a"), "theirs");
    assertThatThrownBy(() -> pull("a", "2")).hasMessageContaining("--overwrite");
  }

  @Test
  void theNewDirectoryOfAnotherPullIsLeftAlone() throws IOException {
    remove(root);
    try (PullWorkspace other = PullWorkspace.open(root)) {
      other.save(other.load("q/"));
      assertThatThrownBy(() -> pull("a", "2")).hasMessageContaining("another pull");
    }
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> pull("a", "2")).hasMessageContaining("prefix q/");
    }
  }

  @Test
  void aNewFileIsPrivate() throws IOException {
    pull("password", "1");
    assertThat(
            PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("password"))))
        .isEqualTo("rw-------");
  }

  @ParameterizedTest
  @ValueSource(strings = {"key", "deep/key"})
  void aNewFileGetsTheGroupOfItsSetgidDirectory(String name) throws IOException {
    assumeTrue(Files.getAttribute(root, "unix:uid").equals(0), "only root can set any group");
    Path secrets = Files.createDirectory(root.resolve("secrets"));
    Files.setAttribute(secrets, "unix:gid", 65_534);
    Files.setAttribute(secrets, "unix:mode", Integer.parseInt("2750", 8));
    pull("secrets/" + name, "1");
    assertThat(Files.getAttribute(secrets.resolve(name), "unix:gid")).isEqualTo(65_534);
    assertThat(secrets.toFile().list()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "my sites", "my sites/b"})
  void aMountInTheWayIsNamed(String name) throws IOException {
    PullPlan plan = directory.plan(Map.of("my sites/b", new byte[1]));
    String table =
        "1 0 8:1 / / rw\n2 1 8:1 /x "
            + root.resolve(name).toString().replace(" ", "\\040")
            + " rw\n";
    assertThatThrownBy(() -> MountPoints.parse(root, table).check(plan))
        .hasMessageContaining(root.resolve(name) + " is a mount point");
  }

  @Test
  void onlyVisibleMountsBelowTheDirectoryCount() {
    String table =
        """
        1 0 8:1 / / rw
        2 1 8:1 /x /conf/hidden rw
        3 1 8:2 / /conf rw
        4 3 8:1 /x /conf/hosts rw
        5 1 8:1 /x /conf2/other rw
        """;
    assertThat(MountPoints.parse(Path.of("/conf"), table).names()).containsOnly("hosts");
  }
}
