package io.quorate.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.client.Tokens;
import io.quorate.proto.admin.ApiJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fake gateway issues the access token TOKEN@TENANT, and names a user after that token. */
final class IssuerTokenLoginTest {
  private static final String VARIABLE = "QUORATE_ISSUER_TOKEN_FILE";

  @TempDir Path home;
  private HttpServer gateway;
  private String url;
  private String file;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    gateway.createContext("/v1/auth/", IssuerTokenLoginTest::handle);
    gateway.start();
    url = "http://127.0.0.1:" + gateway.getAddress().getPort();
    file = home.resolve("token").toString();
    rotate("first");
    cli = new Cli(home);
  }

  @AfterEach
  void stop() {
    gateway.stop(0);
  }

  private static void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String bearer = exchange.getRequestHeaders().getFirst("Authorization");
      JsonNode body = ApiJson.MAPPER.readTree(exchange.getRequestBody());
      String json =
          bearer == null
              ? "{'access_token':'%s@%s'}"
                  .formatted(body.path("subject_token").asText(), body.path("tenant").asText())
              : "{'subject':'%s','tenant':'t','roles':[]}".formatted(bearer.replace("Bearer ", ""));
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
    }
  }

  private void rotate(String token) throws IOException {
    Files.deleteIfExists(Path.of(file));
    Files.createSymbolicLink(Path.of(file), Files.writeString(home.resolve(token), token));
  }

  private void login() {
    Cli.Result login =
        cli.run("login", url, "--tenant=shop", "--context=pod", "--issuer-token-file", file);
    assertThat(login.code()).as(login.err()).isZero();
  }

  @Test
  void variablesSignInWithoutWritingAFile() {
    assertThat(cli.with(VARIABLE, file).run("whoami").err()).contains("needs QUORATE_URL");
    assertThat(cli.with("QUORATE_URL", url).run("whoami").out()).contains("first@default");
    assertThat(cli.with("QUORATE_TENANT", "shop").run("whoami").out()).contains("first@shop");
    cli.env().remove("QUORATE_TENANT");
    assertThat(cli.with("QUORATE_TOKEN", "given").run("whoami").out()).startsWith("given");
    assertThat(home.resolve(".config")).doesNotExist();
  }

  @Test
  void aContextFollowsTheFileUntilALogout() throws IOException {
    login();
    rotate("second");
    assertThat(cli.run("whoami").out()).contains("second@shop");
    assertThat(cli.run("context", "list").out()).contains("yes");
    assertThat(cli.run("logout").code()).isZero();
    assertThat(cli.run("whoami").code()).isEqualTo(ExitCode.NOT_ALLOWED);
    assertThat(Path.of(file)).exists();
  }

  @Test
  void theVariableOverridesTheCurrentContextButNotANamedOne() throws IOException {
    login();
    cli.with(VARIABLE, Files.writeString(home.resolve("other"), "other").toString());
    assertThat(cli.run("whoami").out()).contains("other@shop");
    assertThat(cli.run("whoami", "--context=pod").out()).contains("first@shop");
  }

  @Test
  void aRunningCommandOfAnEarlierSessionDoesNotUndoALogin() {
    Tokens stale = new Tokens("a1", "r1", null);
    Tokens fresh = new Tokens("a2", "r2", null);
    Context earlier = Context.signedOut("pod", url, null, "shop", "admin").withTokens(stale);
    ContextFile contexts = new ContextFile(home.resolve(".config/quorate"));
    ContextTokens running = new ContextTokens(contexts, earlier, Assertions::fail);
    login();
    assertThat(contexts.read().find("pod")).isPresent();

    assertThat(running.renew(stale, old -> fresh)).isEqualTo(fresh);
    assertThat(cli.run("whoami").out()).contains("first@shop");
  }

  @Test
  void aMissingFileIsNamed() {
    Cli.Result result = cli.with(VARIABLE, file + "s").run("whoami", "--url", url);
    assertThat(result.code()).isEqualTo(ExitCode.NOT_ALLOWED);
    assertThat(result.err()).contains(file + "s does not exist", VARIABLE);
  }

  @Test
  void aLoginTakesNoStreamAndNoOtherCredentials() {
    assertThat(cli.run("login", url, "--issuer-token-file=-").err()).contains("a regular file");
    assertThat(cli.run("login", url, "--issuer-token-file", file, "--password-stdin").err())
        .contains("can't be combined");
  }
}
