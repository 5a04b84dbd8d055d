package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A push leaves out the files that git ignores. */
final class IgnoredFilesTest {
  @TempDir Path home;
  @TempDir Path checkout;
  @AutoClose FakeGateway gateway;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    write("conf/site.conf", "gzip on;");
    write("conf/.env", "KEY=personal");
  }

  private void write(String name, String text) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private void git(String arguments) throws Exception {
    Process git =
        new ProcessBuilder(("git " + arguments).split(" ")).directory(checkout.toFile()).start();
    assertThat(git.waitFor()).isZero();
  }

  private Cli.Result push(String... options) {
    Stream<String> push = Stream.of("kv", "push", checkout + "/conf", "--prefix=c/", "--yes");
    return Cli.signedIn(home, gateway)
        .run(Stream.concat(push, Stream.of(options)).toArray(String[]::new));
  }

  private List<String> keys() {
    return gateway.store().all().stream().map(row -> new String(row.key(), UTF_8)).toList();
  }

  @Test
  void theRulesOfTheCheckoutApplyExceptToTrackedFiles() throws Exception {
    git("init -q");
    write(".gitignore", ".env\ncache/\n*.key\n!public.key\n");
    for (String name : List.of("cache/a", "tracked.key", "public.key", "deep/private.key")) {
      write("conf/" + name, "1");
    }
    git("add -f conf/tracked.key");

    assertThat(push().err())
        .contains("skipped 3 files that git ignores: .env, cache/a, deep/private.key");
    assertThat(keys()).containsExactly("c/public.key", "c/site.conf", "c/tracked.key");
  }

  @Test
  void aLinkDoesNotPublishAnIgnoredFile() throws Exception {
    git("init -q");
    write(".gitignore", ".env");
    Files.createSymbolicLink(checkout.resolve("conf/link"), Path.of(".env"));

    assertThat(push().code()).isZero();
    assertThat(keys()).containsExactly("c/site.conf");
  }

  @Test
  void aNestedCheckoutHasItsOwnRules() throws Exception {
    git("init -q");
    git("init -q conf/module");
    write("conf/module/.git/info/exclude", "local");
    write("conf/module/local", "1");

    assertThat(push("--with-env").code()).isZero();
    assertThat(keys()).containsExactly("c/.env", "c/site.conf");
  }

  @Test
  void anIgnoredDirectoryThatIsNamedHasOnlyItsOwnRules() throws Exception {
    git("init -q");
    write(".gitignore", "/conf/");
    write("conf/.gitignore", ".env");

    assertThat(push().code()).isZero();
    assertThat(keys()).containsExactly("c/site.conf");
  }

  @Test
  void pruningKeepsTheKeyOfAnIgnoredFileAlsoOutsideACheckout() throws IOException {
    write("conf/.gitignore", ".env");
    Stream.of("c/.env", "c/gone", "c/site.conf").forEach(key -> gateway.store().put(key, "old"));

    assertThat(push("--prune").err()).contains("keeping 1 key").doesNotContain("update c/.env");
    assertThat(keys()).containsExactly("c/.env", "c/site.conf");
  }

  @Test
  void nothingIsPushedIfGitFails() throws IOException {
    write(".git", "gitdir: missing");

    Cli.Result result = push();

    assertThat(result.code()).isEqualTo(ExitCode.ERROR);
    assertThat(result.err()).contains("which files git ignores");
    assertThat(keys()).isEmpty();
  }
}
