package io.quorate.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.CliException;
import io.quorate.cli.prefix.StateSource;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PullerTest {
  @TempDir Path root;
  @TempDir Path outside;
  private final FileOptions options = new FileOptions();
  private final PullHooks hooks = new PullHooks();
  private final List<String> log = new ArrayList<>();
  private List<String> command = List.of();

  static Map<String, byte[]> values(String... pairs) {
    Map<String, byte[]> values = new TreeMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      values.put(pairs[i], pairs[i + 1].getBytes(UTF_8));
    }
    return values;
  }

  private Puller puller(PullWorkspace workspace) throws IOException {
    return new Puller(
        workspace,
        new PulledDirectory(workspace, "p/", options, log::add),
        hooks,
        command,
        log::add);
  }

  private void pull(String... pairs) throws Exception {
    try (PullWorkspace workspace = PullWorkspace.open(root)) {
      puller(workspace).pull(values(pairs));
    }
  }

  private void command(String script) {
    command = List.of("sh", "-c", "cd \"$QUORATE_DIR\"; " + script);
  }

  static List<String> badNames() {
    return List.of(
        "",
        "../x",
        "d/../../x",
        "/x",
        "d//x",
        "./x",
        "d/",
        "..\\x",
        "x\0",
        "x\n",
        "x".repeat(256),
        "d/".repeat(2_000) + "x",
        ".quorate/lock",
        "d/.Quorate",
        ".git/config",
        "a/b");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("badNames")
  void aKeyThatCannotBeAFileChangesNothing(String name) {
    assertThatThrownBy(() -> pull("a", "1", name, "2")).hasMessageContaining("can't be a file");
    assertThat(root.toFile().list()).containsExactly(".quorate");
  }

  @Test
  void onlyWhatAPullWroteIsDeleted() throws Exception {
    Files.writeString(root.resolve("found"), "1");
    pull("found", "1", "edited", "1", "own/deep/a", "1", "shared/a", "1");
    Files.writeString(root.resolve("edited"), "2");
    Files.writeString(root.resolve("shared/theirs"), "1");
    pull();
    assertThat(root.toFile().list()).containsOnly(".quorate", "found", "edited", "shared");
    assertThat(root.resolve("shared").toFile().list()).containsOnly("theirs");
  }

  @Test
  void aForeignFileStaysAlthoughItsModeWasSet() throws Exception {
    Path file = Files.writeString(root.resolve("found"), "1");
    options.mode("rwx------");
    pull("found", "1");
    pull();
    assertThat(file).hasContent("1").isExecutable();
  }

  @Test
  void aForeignFileIsReplacedOnlyOnRequest() throws Exception {
    Path file = Files.writeString(root.resolve("a"), "theirs");
    assertThatThrownBy(() -> pull("a", "1")).hasMessageContaining("--overwrite");
    options.overwrites = true;
    pull("a", "1");
    assertThat(file).hasContent("1");
  }

  @Test
  void aFileBecomesADirectoryAndAFileAgain() throws Exception {
    pull("a", "1");
    pull("a/b/c", "2");
    Path theirs = Files.createFile(root.resolve("a/theirs"));
    assertThatThrownBy(() -> pull("a", "3")).hasMessageContaining("must be a file");
    assertThat(root.resolve("a/b/c")).hasContent("2");
    Files.delete(theirs);
    pull("a", "3");
    assertThat(root.resolve("a")).hasContent("3");
  }

  @Test
  void noLinkIsFollowed() throws Exception {
    options.overwrites = true;
    pull("d/a", "1");
    Path moved = Files.move(root.resolve("d"), outside.resolve("d"));
    Files.createSymbolicLink(root.resolve("d"), moved);
    Files.createSymbolicLink(root.resolve("link"), moved.resolve("a"));
    assertThatThrownBy(() -> pull("d/a", "2")).hasMessageContaining("symbolic link");
    pull("link", "3");
    assertThat(moved.resolve("a")).hasContent("1");
    assertThat(root.resolve("d")).isSymbolicLink();
  }

  @Test
  void aReaderKeepsTheOldContent() throws Exception {
    pull("a", "old");
    try (InputStream reader = Files.newInputStream(root.resolve("a"))) {
      pull("a", "new");
      assertThat(reader).hasContent("old");
    }
  }

  @Test
  void aModeIsSetAndThenKept() throws Exception {
    pull("a", "1");
    options.mode(new FileOptions.Octal().convert("0750"));
    pull("a", "1");
    options.mode = null;
    pull("a", "2");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("a"))))
        .isEqualTo("rwxr-x---");
  }

  @Test
  void theNextPullKnowsTheFilesOfOneThatEndedHalfway() throws Exception {
    pull("z", "old");
    try (PullWorkspace workspace = PullWorkspace.open(root)) {
      PulledDirectory directory = puller(workspace).directory();
      PullPlan plan = directory.plan(values("a", "1", "b/c", "1", "y", "1", "z", "new"));
      Files.createFile(root.resolve("b"));
      assertThatThrownBy(() -> directory.apply(plan, true)).isInstanceOf(IOException.class);
    }
    assertThat(root.resolve("a")).exists();
    Files.writeString(root.resolve("y"), "theirs");
    pull();
    assertThat(root.toFile().list()).containsOnly(".quorate", "b", "y");
  }

  @Test
  void theCommandRunsUntilItHasSucceededOnce() throws Exception {
    command("exit 42");
    assertThatThrownBy(() -> pull("a", "1"))
        .isInstanceOfSatisfying(CliException.class, e -> assertThat(e.exitCode()).isEqualTo(42));
    command("cat a >> seen");
    pull("a", "1");
    pull("a", "1");
    assertThat(root.resolve("seen")).hasContent("1");
  }

  @Test
  void aWatchRetriesTheCommandWithoutAChange() throws Exception {
    command("test -e failed && touch done || { touch failed; exit 1; }");
    StateSource constant =
        new StateSource() {
          @Override
          public boolean awaitChange() throws InterruptedException {
            if (Files.exists(root.resolve("done"))) {
              throw new InterruptedException();
            }
            Thread.sleep(10);
            return false;
          }

          @Override
          public Map<String, byte[]> latest() {
            return values("a", "1");
          }
        };
    try (PullWorkspace workspace = PullWorkspace.open(root)) {
      assertThatThrownBy(() -> puller(workspace).follow(constant))
          .isInstanceOf(InterruptedException.class);
    }
    assertThat(log)
        .containsOnlyOnce("warning: the command failed with exit code 1 (retrying in 1 s)");
  }

  @Test
  void aHangingCommandIsEnded() {
    command = List.of("sleep", "612");
    hooks.timeout = Duration.ofMillis(50);
    assertThatThrownBy(() -> pull("a", "1")).hasMessageContaining("did not end in time");
    assertThat(ProcessHandle.current().children())
        .noneMatch(child -> child.info().commandLine().orElse("").endsWith("sleep 612"));
  }

  @Test
  void aFailedCheckKeepsTheFiles() throws Exception {
    hooks.check = "grep -q good \"$QUORATE_DIR/d/a\"";
    pull("d/a", "good");
    pull("d/a", "good", "b", "1");
    assertThatThrownBy(() -> pull("d/a", "bad")).hasMessageContaining("the check failed");
    assertThat(root.resolve("d/a")).hasContent("good");
    assertThat(root.resolve("b")).exists();
  }

  @Test
  void aDirectoryHasOnePullAndOnePrefix() throws Exception {
    pull("a", "1");
    try (PullWorkspace workspace = PullWorkspace.open(root)) {
      assertThatThrownBy(() -> pull("a", "2")).hasMessageContaining("another pull");
      assertThatThrownBy(() -> workspace.load("q/")).hasMessageContaining("the prefix p/");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "{}",
        "{\"prefix\":\"p/\",\"files\":{\"../a\":[]},\"directories\":[]}"
      })
  void aDamagedManifestIsNotUsed(String text) throws Exception {
    pull("a", "1");
    Files.writeString(root.resolve(".quorate/manifest.json"), text);
    assertThatThrownBy(() -> pull("a", "2")).hasMessageContaining("is damaged");
  }

  @Test
  @SlowTest
  @Tag(Suite.CLIENTS)
  void allocationsGrowNoFasterThanTheFiles() throws Exception {
    pull("warm-up", "1");
    long few = allocatedBytes(1_000);
    assertThat(allocatedBytes(10_000)).isLessThan(12 * few);
  }

  private long allocatedBytes(int files) throws Exception {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    String[] pairs =
        IntStream.range(0, 2 * files)
            .mapToObj(i -> "d" + i / 200 + "/f" + i)
            .toArray(String[]::new);
    long before = threads.getCurrentThreadAllocatedBytes();
    pull(pairs);
    pull(pairs);
    pull();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
