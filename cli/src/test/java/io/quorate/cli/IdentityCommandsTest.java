package io.quorate.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import io.quorate.cli.main.QuorateCli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityCommandsTest {
  private static final String ADA =
      """
      {"username":"ada","tenant":"default","roles":["writer"],"disabled":false,
       "service_account":false,"created_at":"2025-01-01T00:00:00Z"%s}\
      """;

  @TempDir Path home;
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = Cli.signedIn(home, gateway);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void aNewUsersOneTimePasswordIsAllThatIsPrinted() {
    gateway.staff("POST /admin/v1/users", ADA.formatted(",\"one_time_password\":\"once\""));

    Cli.Result made = cli.run("user", "create", "ada", "--role", "writer");
    assertThat(made.out()).as(made.err()).isEqualTo("once\n");
    assertThat(made.err()).contains("one-time password").contains("quorate login").contains("ada");
  }

  @Test
  void aOneTimePasswordThatCannotBePrintedIsAnError() {
    gateway.staff(
        "POST /admin/v1/users/ada/password", ADA.formatted(",\"one_time_password\":\"once\""));
    PrintStream closed = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    closed.close();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Shell shell =
        new Shell(
            cli.env(),
            InputStream.nullInputStream(),
            closed,
            new PrintStream(err, true, UTF_8),
            "");

    assertThat(QuorateCli.run(shell, "user", "password", "ada")).isEqualTo(ExitCode.ERROR);
    assertThat(err.toString(UTF_8)).contains("is set, but could not be printed");
  }

  @Test
  void anUpdateRemovesTheLastRoleOnlyOnRequest() {
    gateway.staff("PATCH /admin/v1/users/ada", ADA.formatted(""));

    assertThat(cli.run("user", "update", "ada").code()).isEqualTo(ExitCode.USAGE);
    assertThat(cli.run("user", "update", "ada", "--role=reader", "--no-roles").code())
        .isEqualTo(ExitCode.USAGE);
    assertThat(cli.run("user", "update", "ada", "--role=reader", "--role=writer").code()).isZero();
    assertThat(gateway.lastBody()).contains("\"roles\":[\"reader\",\"writer\"]");
    assertThat(cli.run("user", "update", "ada", "--no-roles").code()).isZero();
    assertThat(gateway.lastBody()).contains("\"roles\":[]");
  }

  @Test
  void allPagesOfUsersAreListed() {
    gateway
        .staff(
            "GET /admin/v1/users?limit=1000",
            "{\"items\":[" + ADA.formatted("") + "],\"next_page_token\":\"ada\"}")
        .staff(
            "GET /admin/v1/users?limit=1000&page_token=ada",
            "{\"items\":[" + ADA.formatted("").replace("ada", "bob") + "]}");

    assertThat(cli.run("user", "list").out()).contains("ada", "bob", "writer", "active");
  }

  @Test
  void staffNameTheTenant() {
    gateway.staff("PATCH /admin/v1/users/ada?tenant=default", ADA.formatted(""));

    Cli.Result result =
        Cli.staff(home, gateway).run("user", "disable", "ada", "--tenant", "default");
    assertThat(result.code()).as(result.err()).isZero();
  }

  @Test
  void deletingAsksFirst() {
    assertThat(cli.run("user", "delete", "ada").code()).isEqualTo(7);
    assertThat(gateway.requests()).isEmpty();
  }

  @Test
  void anApiKeyGoesIntoAFileAndSignsIn() throws IOException {
    gateway.staff(
        "POST /admin/v1/api-keys",
        """
        {"id":"2k1","name":"n","username":"ada","roles":[],"api_key":"qk_2k1_secret"}\
        """);
    Cli.Result made = cli.run("api-key", "create", "n", "--user", "ada");
    assertThat(made.out()).as(made.err()).isEqualTo("qk_2k1_secret\n");
    Path key = Files.writeString(home.resolve("key"), made.out());

    Cli robot = new Cli(home);
    Cli.Result login = robot.run("login", gateway.url(), "--api-key-file", key.toString());
    assertThat(login.code()).as(login.err()).isZero();
    assertThat(robot.run("kv", "put", "k", "v").code()).isZero();
    assertThat(login.out() + login.err()).doesNotContain("secret");
    assertThat(robot.run("logout").code()).isZero();
    assertThat(gateway.requests()).doesNotContain("POST /v1/auth/logout");
  }

  @Test
  void aPasswordThatIsNotSetIsReported() throws IOException {
    Path file = Files.writeString(home.resolve("secret"), FakeGateway.PASSWORD);
    Cli.Result created =
        cli.run(
            "user", "create", "n", "--role=reader", "--service-account", "--password-file=" + file);
    assertThat(created.err()).contains("--password-file is ignored");
    Cli.Result login =
        cli.run("login", gateway.url(), "--api-key-file=" + file, "--new-password-file=" + file);
    assertThat(login.err()).contains("--new-password-file is ignored");
  }

  @Test
  void aLogoutTellsTheServer() throws IOException {
    Path password = Files.writeString(home.resolve("pw"), FakeGateway.PASSWORD);
    Cli ada = new Cli(home);
    ada.run("login", gateway.url(), "--password-file", password.toString());
    assertThat(ada.run("logout").code()).isZero();

    assertThat(gateway.requests()).contains("POST /v1/auth/logout");
  }

  @Test
  void gitIgnoresTheNewDirectoryOfAnAuthority() {
    Path certs = home.resolve("certs");

    assertThat(new Cli(home).run("certs", "ca", "--dir", certs.toString()).code()).isZero();

    assertThat(certs.resolve(".gitignore")).hasContent("*");
  }

  @Test
  void aLogoutForgetsTheTokensWhenTheAuthoritysFileIsGone() throws IOException {
    Path certs = home.resolve("certs");
    Cli ada = new Cli(home);
    ada.run("certs", "ca", "--dir", certs.toString());
    Path password = Files.writeString(home.resolve("pw"), FakeGateway.PASSWORD);
    Path ca = certs.resolve("ca.pem");
    String[] login = {
      "login", gateway.url(), "--password-file", password.toString(), "--ca", ca.toString()
    };
    assertThat(ada.run(login).code()).isZero();
    Files.delete(ca);

    assertThat(ada.run("logout").code()).isZero();
    assertThat(home.resolve(".config/quorate/contexts.json"))
        .content()
        .contains("ca.pem")
        .doesNotContain("token-default");
  }

  @Test
  void aPasswordIsChangedAtTheLogin() throws IOException {
    Path password = Files.writeString(home.resolve("pw"), FakeGateway.PASSWORD);
    Path chosen = Files.writeString(home.resolve("new"), "correct horse battery");
    Cli.Result login =
        new Cli(home)
            .run(
                "login",
                gateway.url(),
                "--password-file",
                password.toString(),
                "--new-password-file",
                chosen.toString());

    assertThat(login.code()).as(login.err()).isZero();
    assertThat(gateway.requests()).contains("POST /v1/auth/password");
  }

  @Test
  void sessionsAreListedAndRevoked() {
    gateway
        .staff(
            "GET /admin/v1/sessions?user=ada&limit=1000",
            """
            {"items":[{"id":"s1","username":"ada","address":"10.0.0.1","current":false}]}\
            """)
        .staff("DELETE /admin/v1/sessions?user=ada&session=s1", "{\"ended\":1}");

    assertThat(cli.run("session", "list", "--user", "ada").out()).contains("s1", "10.0.0.1");
    assertThat(cli.run("session", "revoke", "ada", "s1").err()).isEqualTo("1 session ended\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "session revoke ada",
        "api-key revoke k1",
        "user disable ada",
        "user update ada --no-roles",
        "user password ada",
        "user delete ada --yes"
      })
  void aRevocationWaitsForTheServersThatLackIt(String command) {
    gateway
        .staff("DELETE /admin/v1/sessions?user=ada", "{\"ended\":1}")
        .staff("DELETE /admin/v1/api-keys/k1", "")
        .staff("PATCH /admin/v1/users/ada", ADA.formatted(""))
        .staff("POST /admin/v1/users/ada/password", ADA.formatted(""))
        .staff("DELETE /admin/v1/users/ada", "")
        .unconfirmedFor(3);

    assertThat(cli.run(command.split(" ")).err())
        .contains("not confirmed by node n4", "Each server has the change");
  }
}
