package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.Limits;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pushes and imports into a tenant with several groups, and runs the undo commands that they print.
 */
@SlowTest
@Tag(Suite.CLIENTS)
@ExtendWith(SharedCluster.class)
final class PushIT {
  @TempDir Path files;
  private Cli cli;

  @BeforeEach
  void signIn(DevCluster cluster) {
    cli = new Cli(cluster, cluster.session());
  }

  private String push(String prefix) throws IOException {
    return cli.runInProcess(
            "kv", "push", files.toString(), "--prefix", prefix, "--prune", "--yes", "--online")
        .orFail()
        .err();
  }

  private String export(String prefix) throws IOException {
    return cli.runInProcess("kv", "export", "--prefix", prefix).orFail().out();
  }

  private void undo(String messages) throws IOException {
    cli.runInProcess(
            (messages.substring(messages.indexOf("kv revert")).strip() + " --yes").split(" "))
        .orFail();
  }

  @Test
  void theUndoCommandRevertsExactlyOnePush() throws IOException {
    for (int i = 0; i < 8; i++) {
      Files.writeString(files.resolve("f" + i), "good");
    }
    assertThat(push("pushed/")).containsOnlyOnce("kv version-rule set pushed/ 10");
    String good = export("pushed/");
    for (int i = 2; i < 10; i++) {
      Files.writeString(files.resolve("f" + i), "bad");
    }
    Files.delete(files.resolve("f0"));
    String messages = push("pushed/");
    assertThat(messages).containsPattern("--before \\S+Z");
    assertThat(export("pushed/")).contains("f9").doesNotContain("f0");

    cli.runInProcess("kv", "put", "pushed/f2.later", "1").orFail();

    undo(messages);

    cli.runInProcess("kv", "delete", "pushed/f2.later").orFail();
    assertThat(export("pushed/")).isEqualTo(good);
  }

  @Test
  void theLargestFilesArriveBesideAKeyWithATtl() throws IOException {
    cli.runInProcess("kv", "put", "pushed-large/ttl", "1", "--ttl", "1h").orFail();
    for (int filler : new int[] {0, '"', 'x'}) {
      byte[] bytes = new byte[Limits.MAX_VALUE_BYTES];
      Arrays.fill(bytes, (byte) filler);
      Files.write(files.resolve("f" + filler), bytes);
    }
    assertThat(push("pushed-large/")).contains("not atomic", "keeping 1 key");
    assertThat(push("pushed-large/")).doesNotContain("To undo");
    cli.runInProcess("kv", "delete", "--prefix", "pushed-large/", "--yes").orFail();
  }

  @Test
  void theUndoCommandRevertsAnImport() throws IOException {
    cli.runInProcess("kv", "put", "undone-import/a", "1").orFail();
    String before = export("undone-import/");
    Path map = Files.writeString(files.resolve("map"), "{\"a\":\"1\",\"b\":\"2\",\"c\":\"3\"}");
    var imported =
        cli.runInProcess(
                "kv", "import", map.toString(), "--map", "--prefix=undone-import/", "--skip-equal")
            .orFail();
    assertThat(imported.out()).contains("imported 2 records", "skipped 1 equal value");

    undo(imported.err());

    assertThat(export("undone-import/")).isEqualTo(before);
  }
}
