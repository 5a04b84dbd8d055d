package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContextCommandsTest {
  @TempDir Path home;
  private FakeGateway gateway;
  private Cli cli;
  private Path password;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = new Cli(home);
    password = Files.writeString(home.resolve("pw"), FakeGateway.PASSWORD + "\n");
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void aLoginMakesAPrivateContext() throws IOException {
    Cli.Result login = login("default");
    assertThat(login.code()).as(login.err()).isZero();
    assertThat(login.out()).isEmpty();
    Path file = home.resolve(".config/quorate/contexts.json");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(cli.run("kv", "put", "k", "v").code()).isZero();
    assertThat(cli.run("whoami").out()).isEqualTo("admin of tenant default (admin)\n");
  }

  @Test
  void anUndoNamesTheContextThatWasUsed() {
    assertThat(login("default").code()).isZero();
    assertThat(login("system").code()).isZero();
    gateway.firstChangeAt(null);
    String[] delete = {"kv", "delete", "--prefix", "a/", "--yes"};
    String named = " --context " + contextName("default") + "\n";

    gateway.store().put("a/1", "1");
    assertThat(cli.run(delete).err()).contains("To undo this").endsWith(named);
    gateway.store().put("a/1", "1");
    assertThat(cli.with("QUORATE_CONTEXT", contextName("default")).run(delete).err())
        .endsWith(named);
  }

  @Test
  void aChangeOfRightsInSystemNeedsThatTenantToBeNamed() {
    login("default");
    login("system");
    for (String command :
        List.of(
            "api-key create app --user admin",
            "user create app --role backup --service-account",
            "user disable corp:ada",
            "user password admin",
            "session revoke admin")) {
      assertThat(cli.run(command.split(" ")).err())
          .contains("name the one that you mean with --tenant");
    }
  }

  @Test
  void aTokenWithoutAUrlGoesToNoneOfSeveralGateways() throws IOException {
    login("default");
    try (FakeGateway other = new FakeGateway()) {
      byte[] typed = FakeGateway.PASSWORD.getBytes(StandardCharsets.UTF_8);
      assertThat(cli.runWith(typed, "login", other.url(), "--password-stdin").code()).isZero();

      assertThat(cli.with("QUORATE_TOKEN", "token-default").run("kv", "put", "k", "v").err())
          .contains("needs QUORATE_URL");
      assertThat(other.store().size()).isZero();
    }
  }

  @Test
  void thePasswordCanComeFromStandardInputButNotFromThePrompt() {
    byte[] typed = FakeGateway.PASSWORD.getBytes(StandardCharsets.UTF_8);
    assertThat(cli.runWith(typed, "login", gateway.url(), "--password-stdin").code()).isZero();
    Cli.Result none = cli.run("login", gateway.url());
    assertThat(none.code()).isEqualTo(2);
    assertThat(none.err()).contains("--password-file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aPasswordFileMayHaveAByteOrderMark(String encoding) throws IOException {
    Files.writeString(
        password, "\uFEFF" + FakeGateway.PASSWORD + "\r\n", Charset.forName(encoding));
    Cli.Result login = cli.run("login", gateway.url(), "--password-file", password.toString());
    assertThat(login.code()).as(login.err()).isZero();
  }

  @Test
  void aWrongPasswordIsExitCode4AndMakesNoContext() {
    Cli.Result result = cli.runWith(new byte[] {'x'}, "login", gateway.url(), "--password-stdin");
    assertThat(result.code()).isEqualTo(4);
    assertThat(cli.run("context", "list", "--json").out()).isEqualTo("{\"items\":[]}\n");
  }

  @Test
  void theSignInThatSuitsACommandIsUsed() {
    gateway.staff("GET /admin/v1/groups", "{\"items\":[]}");
    login("default");
    login("system");
    assertThat(cli.run("kv", "put", "k", "v").code()).isZero();
    assertThat(cli.run("cluster", "groups").code()).isZero();
    Cli.Result forced = cli.run("kv", "get", "k", "--context", contextName("system"));
    assertThat(forced.code()).isEqualTo(4);
    assertThat(forced.err()).contains("system has no keys", gateway.url() + " --tenant default");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TOKEN", "ISSUER_TOKEN_FILE", "URL", "TENANT", "CONTEXT"})
  void anEmptyVariableDoesNotSelectTheCurrentContext(String name) {
    login("default");
    Cli.Result result = cli.with("QUORATE_" + name, "").run("kv", "put", "k", "v");
    assertThat(result.code()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains("QUORATE_" + name + " is empty");
    assertThat(gateway.store().size()).isZero();
  }

  @Test
  void aCredentialGoesOnlyToItsOwnGateway() throws IOException {
    login("default");
    try (FakeGateway other = new FakeGateway()) {
      assertThat(cli.run("whoami", "--url", other.url()).code()).isEqualTo(ExitCode.NOT_ALLOWED);
      assertThat(cli.with("QUORATE_URL", other.url()).run("whoami").err())
          .contains("quorate login " + other.url());
      assertThat(Cli.signedIn(home, gateway).run("whoami", "--url", other.url()).err())
          .contains("QUORATE_TOKEN is for the gateway in QUORATE_URL");
      assertThat(other.requests()).isEmpty();
      assertThat(
              cli.run("whoami", "--url", other.url(), "--context", contextName("default")).code())
          .isZero();
    }
  }

  @Test
  void aCommandRunsOnlyInTheNamedTenant() {
    login("default");
    for (Cli each : List.of(cli, Cli.signedIn(home, gateway))) {
      Cli.Result put = each.with("QUORATE_TENANT", "staging").run("kv", "put", "k", "v");
      assertThat(put.code()).isEqualTo(ExitCode.NOT_ALLOWED);
      assertThat(put.err()).contains("staging", "tenant default");
      assertThat(gateway.store().size()).isZero();
      assertThat(each.with("QUORATE_TENANT", "default").run("whoami").code()).isZero();
    }
  }

  @Test
  void aTokenMustBeOfTheNamedContextsTenant() {
    login("staging");
    cli.with("QUORATE_TOKEN", "token-default");
    assertThat(cli.run("kv", "put", "k", "v", "--context", contextName("staging")).err())
        .contains("the token is for tenant default, not for staging");
    cli.with("QUORATE_CONTEXT", contextName("staging"));
    assertThat(cli.run("kv", "put", "k", "v").err())
        .contains("the token is for tenant default, not for staging");
    assertThat(cli.with("QUORATE_URL", "http://127.0.0.1:1").run("kv", "put", "k", "v").err())
        .contains("QUORATE_CONTEXT");
    assertThat(gateway.store().size()).isZero();
  }

  @Test
  void aCommandForOperatorsIgnoresTheTenantOfTheEnvironment() {
    gateway.staff("GET /admin/v1/groups", "{\"items\":[]}");
    login("system");
    assertThat(cli.with("QUORATE_TENANT", "staging").run("cluster", "groups").code()).isZero();
  }

  @Test
  void aNamedContextGoesBeforeTheEnvironment() {
    login("system");
    cli.with("QUORATE_URL", "http://127.0.0.1:1").with("QUORATE_CA", home.resolve("no").toString());
    String[] whoami = {"whoami", "--context", contextName("system")};
    assertThat(cli.run(whoami).out()).contains("tenant system");
    cli.with("QUORATE_TOKEN", "token-default");
    assertThat(cli.run(whoami).out()).contains("tenant system");
  }

  @Test
  void contextsAreListedWithoutSecretsAndChanged() {
    login("default");
    login("system");
    assertThat(cli.run("context", "list").out())
        .contains("*  " + contextName("system"))
        .doesNotContain("token");
    assertThat(cli.run("context", "use", contextName("default")).code()).isZero();
    assertThat(cli.run("whoami").out()).contains("tenant default");
    assertThat(cli.run("context", "use", "none").code()).isEqualTo(3);
    assertThat(cli.run("whoami", "--context", "none").code()).isEqualTo(2);
  }

  @Test
  void afterALogoutOneIsNotSignedIn() {
    login("default");
    assertThat(cli.run("logout").code()).isZero();
    Cli.Result result = cli.run("kv", "get", "k");
    assertThat(result.code()).isEqualTo(4);
    assertThat(result.err()).contains("quorate login");
    assertThat(cli.run("context", "list", "-o", "jsonl").out()).contains("\"signed_in\":false");
  }

  @Test
  void aLogoutEndsTheContextOfTheEnvironment() {
    login("default");
    login("system");
    cli.with("QUORATE_CONTEXT", contextName("default"));
    assertThat(cli.run("logout").err()).contains("signed out of " + contextName("default"));
    assertThat(cli.run("whoami").code()).isEqualTo(4);
    assertThat(cli.run("whoami", "--context", contextName("system")).code()).isZero();
  }

  @Test
  void aChangeOfContextWarnsIfTheEnvironmentOverridesIt() {
    cli.with("QUORATE_CONTEXT", contextName("default"));
    assertThat(login("default").err()).doesNotContain("QUORATE_CONTEXT");
    assertThat(login("system").err()).contains("QUORATE_CONTEXT");
    assertThat(cli.run("context", "use", contextName("system")).err()).contains("QUORATE_CONTEXT");
  }

  @Test
  void theConfigDirectoryCanBeElsewhere() {
    cli.with("XDG_CONFIG_HOME", home.resolve("elsewhere").toString());
    login("default");
    assertThat(home.resolve("elsewhere/quorate/contexts.json")).exists();
  }

  @Test
  void aDamagedContextFileSaysSo() throws IOException {
    login("default");
    Files.writeString(home.resolve(".config/quorate/contexts.json"), "{oops");
    Cli.Result result = cli.run("kv", "get", "k");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("contexts.json is damaged");
  }

  @Test
  void anAddressIsTakenAsPeopleCopyIt() {
    String authority = gateway.url().substring("http://".length());
    for (String url : List.of(authority, gateway.url() + "/ui", gateway.url() + "/ui/#/health")) {
      Cli.Result login = cli.run("login", url, "--password-file", password.toString());
      assertThat(login.err()).startsWith("signed in to " + gateway.url() + " as admin");
    }
    assertThat(cli.run("whoami", "--url", authority).code()).isZero();
    assertThat(cli.run("login", "ftp://x", "--password-file", password.toString()).code())
        .isEqualTo(2);
  }

  /** A server without TLS answers the handshake in HTTP. */
  @Test
  void aPortWithoutTlsSaysSo() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Void> _ =
          CompletableFuture.runAsync(() -> answerAll(server), Thread.ofPlatform().daemon()::start);
      String authority = "127.0.0.1:" + server.getLocalPort();
      Cli.Result whoami =
          cli.with("QUORATE_TOKEN", "t")
              .run("whoami", "--url", "https://" + authority, "--timeout", "120");
      assertThat(whoami.code()).as(whoami.err()).isEqualTo(1);
      assertThat(whoami.err())
          .contains(authority + " speaks HTTP without TLS: use http://" + authority);
    }
  }

  /** Also a connection that is opened again because the first one took too long. */
  private static void answerAll(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        if (client.getInputStream().read() > 0) {
          client.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8));
          client.shutdownOutput();
          client.getInputStream().readAllBytes();
        }
      } catch (IOException closed) {
        // By the client, which may have given up, or by the end of the test.
      }
    }
  }

  @Test
  void aLoginSaysThatItChangesTheContextAndARefusalWhoWasRefused() {
    login("default");
    assertThat(login("system").err()).contains("quorate context use " + contextName("default"));
    Cli.Result refused = cli.run("kv", "get", "k", "--context", contextName("system"));
    assertThat(refused.err())
        .contains("user admin of tenant system (context " + contextName("system") + ")");
    gateway.staff("GET /admin/v1/groups", "{}");
    refused = cli.run("tenant", "show", "x", "--context", contextName("default"));
    assertThat(refused.err()).contains("user admin of tenant default");
  }

  /** The lock's file can't be opened, as on a read-only volume. */
  @Test
  void whereTheContextsCannotBeWrittenASignInIsRenewedInMemory() throws IOException {
    login("default");
    Path directory = home.resolve(".config/quorate");
    Path contexts = directory.resolve("contexts.json");
    String expired =
        Files.readString(contexts)
            .replaceAll("\"expires_at\" : \"[^\"]*\"", "\"expires_at\" : \"2020-01-01T00:00:00Z\"");
    Files.writeString(contexts, expired);
    Files.delete(directory.resolve("contexts.lock"));
    Files.createDirectory(directory.resolve("contexts.lock"));
    Cli.Result put = cli.run("kv", "put", "k", "v");
    assertThat(put.code()).as(put.err()).isZero();
    assertThat(put.err()).contains("warning: can't write").contains("--api-key-file");
    assertThat(contexts).hasContent(expired);
    Cli.Result login = login("default");
    assertThat(login.code()).isEqualTo(1);
    assertThat(login.err()).startsWith("error: can't write").doesNotContain("bug");
  }

  private Cli.Result login(String tenant) {
    return cli.run(
        "login", gateway.url(), "--tenant", tenant, "--password-file", password.toString());
  }

  private String contextName(String tenant) {
    return tenant + "@" + gateway.url().substring("http://".length());
  }
}
