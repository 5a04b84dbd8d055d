package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PushCommandTest {
  private static final String TXN = "POST /v1/txn";
  @TempDir Path home;
  @TempDir Path files;
  @AutoClose FakeGateway gateway;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    Files.writeString(files.resolve("a"), "secret\n");
    Files.writeString(files.resolve("same"), "1");
    Stream.of("c/a", "c/same", "c/gone", "c2/a").forEach(key -> gateway.store().put(key, "1"));
  }

  private Cli.Result push(String... options) {
    return Cli.signedIn(home, gateway)
        .run(
            Stream.concat(
                    Stream.of("kv", "push", files.toString(), "--prefix=c/"), Stream.of(options))
                .toArray(String[]::new));
  }

  private void before(String request, Runnable action) {
    gateway.beforeRequest(sent -> {
      if (sent.contains(request)) {
        action.run();
      }
    });
  }

  @Test
  void onlyDifferencesAreWrittenInOneTransaction() {
    assertThat(push("--prune", "--yes").err())
        .contains("update c/a", "delete c/gone", "To undo this")
        .doesNotContain("+secret");
    assertThat(gateway.requests()).containsOnlyOnce(TXN);
    assertThat(gateway.store().all())
        .map(row -> new String(row.key(), UTF_8) + row.version())
        .containsExactly("c/a2", "c/same1", "c2/a1");
    assertThat(push("--prune", "--exit-code").code()).isZero();
  }

  @Test
  void aListIsReplacedAsAWhole() throws IOException {
    Stream.of(
            "l/admins",
            "l/admins/0",
            "l/admins/1",
            "l/guests/0",
            "l/shards/0",
            "l/admins/2/name",
            "l/admins/note",
            "l/other/1")
        .forEach(key -> gateway.store().put(key, "old"));
    Path file =
        Files.writeString(home.resolve("app.yaml"), "admins: [bob]\nguests: null\nshards: 4\n");

    Cli.Result pushed =
        Cli.signedIn(home, gateway)
            .run("kv", "push", file.toString(), "--prefix=l/", "--yes", "--max-deletes=4");
    assertThat(pushed.code()).as(pushed.err()).isZero();
    assertThat(gateway.store().all())
        .map(row -> new String(row.key(), UTF_8))
        .filteredOn(key -> key.startsWith("l/"))
        .containsExactly(
            "l/admins/0", "l/admins/note", "l/guests", "l/other/1", "l/shards", "l/shards/0");
  }

  @Test
  void aPreviewWritesNothing() {
    assertThat(push("--dry-run", "--yes", "--diff").out())
        .contains("-1\n", "+secret\n")
        .doesNotContain("gone");
    assertThat(push("--dry-run", "--no-diff", "--json").out())
        .contains("\"c/a\"")
        .doesNotContain("secret");
    assertThat(push("--exit-code", "--yes").code()).isEqualTo(ExitCode.DIFFERENT);
    assertThat(push().code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    assertThat(gateway.requests()).doesNotContain(TXN);
  }

  @Test
  void yesAloneDoesNotPruneMostKeys() throws IOException {
    for (String name : List.of("a", "same")) {
      Files.delete(files.resolve(name));
      assertThat(push("--prune", "--yes").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    }
    assertThat(gateway.store().size()).isEqualTo(4);
    assertThat(push("--prune", "--yes", "--max-deletes=3").code()).isZero();
    assertThat(gateway.store().size()).isEqualTo(1);
  }

  @Test
  void standardInputNeedsAFormatAndAPrefixWithASlash() {
    Cli cli = Cli.signedIn(home, gateway);
    assertThat(cli.run("kv", "push", "-", "--prefix=c").err()).contains("end it with a slash");
    assertThat(
            cli.runWith(
                    "A=1".getBytes(UTF_8), "kv", "push", "-", "--prefix=e/", "--format=env", "-y")
                .code())
        .isZero();
    assertThat(gateway.store().text("e/A")).isEqualTo("1");
  }

  @ParameterizedTest
  @CsvSource({
    "/txn,c/a,--diff",
    "/txn,c/new,--prune",
    "keys_only,c/same,--diff",
    "keys_only,c/new,--prune"
  })
  void aWriteSinceThePreviewFailsThePush(String request, String key, String option) {
    before(request, () -> gateway.store().put(key, "1"));
    assertThat(push("--yes", option).code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(gateway.store().text("c/a")).isEqualTo("1");
  }

  @Test
  void keysThatExpireOrAreExcludedAreLeftAlone() throws IOException {
    gateway.store().put("c/held".getBytes(UTF_8), new byte[0], new Entry.End(-1, 7));
    gateway.store().put("c/ttl".getBytes(UTF_8), new byte[0], new Entry.End(9_000, 0));
    assertThat(push("--prune", "--yes", "--exclude=gone").code()).isZero();
    assertThat(gateway.store().size()).isEqualTo(6);
    Files.writeString(files.resolve("held"), "x");
    assertThat(push("--yes").err()).contains("c/held has a lease");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theKeysDecideAnUnknownOutcome(boolean isApplied) {
    AtomicInteger attempts = new AtomicInteger();
    before(
        TXN,
        () -> {
          if (isApplied) {
            gateway.store().put("c/a", "secret\n");
          }
          gateway.refuseNext(
              attempts.getAndIncrement() == 0
                  ? ErrorCode.OUTCOME_UNKNOWN
                  : ErrorCode.PERMISSION_DENIED);
        });
    Cli.Result result = push("--yes");
    assertThat(result.code())
        .as(result.err())
        .isEqualTo(isApplied ? ExitCode.OK : ExitCode.TIMEOUT);
    assertThat(result.err()).contains("To undo this").doesNotContain("nothing was changed");
  }

  @Test
  void theUndoNamesOnlyTheChangedKeys() throws IOException {
    assertThat(push("--yes").err()).contains("To undo this: quorate kv revert --key c/a --before");

    Files.writeString(files.resolve("b*"), "1");
    assertThat(push("--yes", "--prune").err())
        .contains("To undo this: quorate kv revert --pattern 'c/b\\*' --pattern c/gone --before");
  }

  @ParameterizedTest
  @ValueSource(strings = {"c/folder/", "c/line\nbreak"})
  void theUndoOfAKeyWithoutAPatternNamesThePrefix(String key) {
    gateway.store().put(key, "1");

    assertThat(push("--yes", "--prune", "--max-deletes=2").err())
        .contains("and all later changes of the prefix: quorate kv revert --prefix c/ --before");
  }

  @Test
  void aLargePushSaysWhereItStopped() throws IOException {
    for (int i = 0; i < 130; i++) {
      Files.writeString(files.resolve("f" + i), "1");
    }

    before(TXN, () -> gateway.store().put("c/f99", "1"));
    String time = "2030-01-02T03:04:05.678Z";
    gateway.firstChangeAt(time);
    assertThat(push("--yes", "--online").err())
        .contains(
            "not atomic",
            "stopped after 128 of 131 changes",
            "all later changes of the prefix",
            "--before " + time);
    Cli.Result rest = push("--yes");
    assertThat(rest.out()).contains("Applied 2 changes");
    assertThat(rest.err()).contains("--before " + time);
  }

  @Test
  void aPushBeyondOneTransactionChangesNothing() throws IOException {
    for (int i = 0; i < 5; i++) {
      Files.writeString(files.resolve("f" + i), "1".repeat(1_000_000));
    }

    Cli.Result refused = push("--yes");

    assertThat(refused.code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(refused.err()).contains("nothing was changed", "--online");
  }
}
