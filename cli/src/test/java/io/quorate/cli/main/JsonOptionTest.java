package io.quorate.cli.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.Cli;
import io.quorate.cli.Shell;
import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** With {@code --json}, a command prints only JSON on standard output. */
final class JsonOptionTest {
  /** The commands that reject the option, each with the reason. */
  private static final Map<String, String> EXCEPTIONS =
      Map.of(
          "backup download",
          "can stream the file",
          "backup extract",
          "can stream the file",
          "snapshot download",
          "can stream the file",
          "completion",
          "prints a shell script",
          "run",
          "passes on the output of a program",
          "kv pull",
          "passes on the output of a program",
          "dev",
          "runs servers",
          "test-server",
          "runs servers",
          "node",
          "runs a server",
          "gateway",
          "runs a server");

  private static final List<String> ALWAYS_JSON =
      List.of("audit export", "cluster bundle", "kv convert", "kv export");

  private static final List<String> WITHOUT_RESULT =
      List.of(
          "api-key revoke",
          "backup unschedule",
          "cluster autopilot balancing off",
          "cluster autopilot balancing on",
          "cluster autopilot off",
          "cluster autopilot on",
          "cluster maintenance",
          "cluster remove-node",
          "cluster rotate-secrets",
          "context switch",
          "context use",
          "dev stop",
          "etcd shared-ca delete",
          "etcd shared-ca unbind",
          "issuer delete",
          "join",
          "kubernetes-rollout",
          "kv version-rule delete",
          "lease revoke",
          "login",
          "logout",
          "machine expel",
          "machine move",
          "machine recovery-file",
          "machine remove",
          "machine renew",
          "role delete",
          "session revoke",
          "user delete");

  @TempDir Path home;

  private static Stream<CommandSpec> tree(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec()),
        command.getSubcommands().values().stream().distinct().flatMap(JsonOptionTest::tree));
  }

  /** The names of the matching commands that do something, also of those with subcommands. */
  private static List<String> commands(Predicate<CommandSpec> filter) {
    return tree(QuorateCli.commandLine(Shell.ofProcess()))
        .filter(spec ->
            Stream.of(Method.class, Runnable.class, Callable.class)
                .anyMatch(type -> type.isInstance(spec.userObject())))
        .filter(filter)
        .map(spec -> spec.qualifiedName().substring("quorate ".length()))
        .toList();
  }

  private static JsonNode json(Cli.Result result) throws IOException {
    assertThat(result.code()).as(result.err()).isZero();
    return new ObjectMapper()
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
        .readTree(result.out());
  }

  @Test
  void allCommandsButTheExceptionsTakeIt() {
    assertThat(commands(spec -> spec.findOption("--json") == null))
        .containsExactlyInAnyOrderElementsOf(EXCEPTIONS.keySet());
  }

  @Test
  void onlyCommandsThatPrintNoTextIgnoreIt() {
    assertThat(
            commands(
                spec -> spec.findOption("--json") != null && spec.findOption("--json").hidden()))
        .as("a command that prints a result needs ResultOptions or OutputOptions")
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(ALWAYS_JSON.stream(), WITHOUT_RESULT.stream()).toList());
  }

  @Test
  void aCommandWithoutAResultRunsAndPrintsNothing() throws IOException {
    try (FakeGateway gateway = new FakeGateway()) {
      gateway.staff("PATCH /admin/v1/nodes/n2", "{\"node_id\":\"n2\"}");

      Cli.Result result = Cli.staff(home, gateway).run("cluster", "maintenance", "n2", "--json");

      assertThat(result.code()).as(result.err()).isZero();
      assertThat(result.out()).isEmpty();
      assertThat(gateway.requests()).anyMatch(request -> request.startsWith("PATCH"));
    }
  }

  @Test
  void theCommandsThatNeedNoClusterPrintJson() throws IOException {
    Cli cli = new Cli(home);
    String directory = home.resolve("certs").toString();

    assertThat(cli.run("version").out())
        .startsWith("quorate " + json(cli.run("version", "--json")).required("version").asText());
    assertThat(json(cli.run("certs", "ca", "--dir", directory, "--json")).path("file").asText())
        .isEqualTo(directory + "/ca.pem");
    assertThat(
            json(cli.run("certs", "issue", "node", "n1", "--dir", directory, "--json"))
                .path("file")
                .asText())
        .isEqualTo(directory + "/n1.pem");
    byte[] password = "a long enough password".getBytes(UTF_8);
    assertThat(
            json(cli.runWith(password, "hash-password", "--password-file", "-", "--json"))
                .path("hash")
                .asText())
        .contains("argon2id");
  }

  @Test
  void theExportOfDefinitionsPrintsJson() throws IOException {
    try (FakeGateway gateway = new FakeGateway()) {
      gateway.staff(
          "GET /admin/v1/tenants/shop/definition", "{\"definition\":{\"name\":\"shop\"}}");

      JsonNode file = json(Cli.staff(home, gateway).run("export", "--tenant", "shop", "--json"));

      assertThat(file.at("/tenants/0/name").asText()).isEqualTo("shop");
    }
  }
}
