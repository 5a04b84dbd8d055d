package io.quorate.cli.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The options and arguments that mean the same in all commands. */
class ConventionsTest {
  @TempDir Path home;

  private static Stream<CommandSpec> leaves(CommandLine command) {
    return command.getSubcommands().isEmpty()
        ? Stream.of(command.getCommandSpec())
        : command.getSubcommands().values().stream().flatMap(ConventionsTest::leaves);
  }

  private static List<CommandSpec> commands() {
    return leaves(QuorateCli.commandLine(Shell.ofProcess()))
        .filter(spec -> !CommonOptions.WITH_FREE_ARGUMENTS.contains(spec.qualifiedName()))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--yes", "--version"})
  void allCommandsTake(String option) {
    assertThat(commands())
        .hasSizeGreaterThan(100)
        .filteredOn(spec -> spec.findOption(option) == null)
        .extracting(CommandSpec::qualifiedName)
        .isEmpty();
  }

  @Test
  void theCommandsThatStartAJobTakeWaitAndNoWait() {
    assertThat(commands())
        .filteredOn(
            spec -> spec.findOption("--wait") != null && spec.findOption("--wait").negatable())
        .extracting(spec -> spec.qualifiedName().substring("quorate ".length()))
        .contains(
            "backup create",
            "backup try",
            "restore start",
            "restore in-place",
            "restore cluster",
            "cluster drain",
            "cluster roll");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"kv delete k --version 3", "kv get k --version", "cluster scrub --start --wait"})
  void aMisplacedOptionIsNotIgnored(String command) {
    assertThat(new Cli(home).run(command.split(" ")).code()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aDryRunOfAnotherKindOfRestoreFails() throws IOException {
    try (FakeGateway gateway = new FakeGateway()) {
      gateway.staff("GET /admin/v1/backups/b", "{\"tenant\":\"acme\"}");
      gateway.staff("POST /admin/v1/backups/b:plan-restore", "{\"kind\":\"new_tenant\"}");

      assertThat(Cli.staff(home, gateway).run("restore", "cluster", "b", "--dry-run").code())
          .isEqualTo(ExitCode.CONFLICT);
    }
  }

  @Test
  void eachCommandThatAsksHasADryRun() {
    assertThat(commands())
        .filteredOn(spec -> !spec.findOption("--yes").hidden())
        .isNotEmpty()
        .filteredOn(spec -> spec.findOption("--dry-run") == null)
        .extracting(CommandSpec::qualifiedName)
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "backup delete b",
        "backup adopt-store",
        "compact g1",
        "kv compact",
        "tenant delete acme",
        "user delete ada",
        "restore start b --into copy",
        "restore in-place b acme",
        "restore cluster b",
        "etcd trust --none"
      })
  void aDryRunChangesNothingEvenWithYes(String command) throws IOException {
    try (FakeGateway gateway = new FakeGateway()) {
      Stream.of("backups/b", "groups/g1", "tenants/acme", "users/ada")
          .forEach(path -> gateway.staff("GET /admin/v1/" + path, "{\"tenant\":\"acme\"}"));
      gateway.staff("GET /admin/v1/etcd", "{\"tenant\":\"acme\",\"client_cas\":[]}");
      gateway.staff("GET /admin/v1/nodes", "{\"items\":[]}");
      String kind =
          command.contains("in-place")
              ? "in_place"
              : command.contains("cluster") ? "new_cluster" : "new_tenant";
      gateway.staff("POST /admin/v1/backups/b:plan-restore", "{\"kind\":\"" + kind + "\"}");

      Cli.Result result = Cli.staff(home, gateway).run((command + " --dry-run --yes").split(" "));

      assertThat(result.code()).as(result.err()).isZero();
      assertThat(gateway.requests())
          .allMatch(request -> request.startsWith("GET") || request.endsWith(":plan-restore"));
    }
  }

  @Test
  void aDryRunIsNeverIgnored() {
    Cli.Result result = new Cli(home).run("user", "disable", "ada", "--dry-run");

    assertThat(result.code()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err())
        .isEqualTo("error: quorate user disable has no --dry-run; nothing was done\n");
  }

  @Test
  void anOptionOfAGuardedCommandIsNotSwallowed() {
    assertThat(new Cli(home).run("lock", "l", "apt-get", "install", "--yes").err())
        .contains("unknown option --yes", "goes after --");
  }

  @Test
  void theVersionIsAnOptionToo() {
    Cli cli = new Cli(home);

    assertThat(List.of(cli.run("--version").out(), cli.run("kv", "get", "--version").out()))
        .containsOnly(cli.run("version").out());
  }

  @Test
  void aGroupListsItsCommands() {
    assertThat(new Cli(home).run("backup").err())
        .contains("quorate backup needs a command", "create", "Delete a backup.");
  }

  @Test
  void aDashIsStandardInputOrOutput() throws IOException {
    try (FakeGateway gateway = new FakeGateway()) {
      Cli cli = new Cli(home);
      assertThat(
              cli.runWith(
                      FakeGateway.PASSWORD.getBytes(UTF_8),
                      "login",
                      gateway.url(),
                      "--password-file",
                      "-")
                  .code())
          .isZero();
      assertThat(cli.run("kv", "put", "k", "v").code()).isZero();

      assertThat(cli.run("kv", "export", "-o", "-").out())
          .isEqualTo("{\"key\":\"k\",\"value\":\"v\"}\n");
    }
  }

  @Test
  void aSignInWithoutAResponseIsNoUnknownWrite() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      FutureTask<Integer> hangsUp =
          new FutureTask<>(() -> {
            try (Socket client = server.accept()) {
              return client.getInputStream().read();
            }
          });
      new Thread(hangsUp).start();

      Cli.Result result =
          new Cli(home)
              .runWith(
                  new byte[] {'x'},
                  "login",
                  "127.0.0.1:" + server.getLocalPort(),
                  "--password-stdin");

      assertThat(hangsUp.get()).isEqualTo('P');
      assertThat(result.code()).isEqualTo(ExitCode.UNAVAILABLE);
      assertThat(result.err()).contains("got no response").doesNotContain("applied");
    }
  }
}
