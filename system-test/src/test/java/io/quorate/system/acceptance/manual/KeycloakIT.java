package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.quorate.client.QuorateClient;
import io.quorate.client.SignOn;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the recipe of docs/operating/SSO.md against a real Keycloak. The realm's file has the
 * recipe's client and its audience mappers.
 */
@LongTest
final class KeycloakIT {
  private static final String ADA = "keycloak:00000000-0000-4000-8000-000000000001";
  private static final Pattern LOGIN_FORM =
      Pattern.compile("action=\"([^\"]*login-actions/authenticate[^\"]*)\"");

  @TempDir static Path directory;
  private static Keycloak keycloak;
  private static DevCluster cluster;
  private static Runbook runbook;

  private HttpClient browser;
  private int loginPages;
  @AutoClose private final QuorateClient client = QuorateClient.builder(cluster.url()).build();

  @BeforeAll
  static void followTheRecipe() throws Exception {
    keycloak = new Keycloak(directory);
    Files.writeString(directory.resolve("keycloak"), Keycloak.SECRET);
    Map<String, String> settings =
        Map.of(
            "QUORATE_AUTH_ISSUER_HOSTS",
            keycloak.host(),
            "QUORATE_AUTH_ISSUER_PRIVATE_ADDRESSES",
            "true",
            "QUORATE_AUTH_ISSUER_CA",
            keycloak.certificate.toString(),
            "QUORATE_AUTH_ISSUER_SECRETS",
            directory.toString());
    cluster =
        DevCluster.start(
            "keycloak", new DevCluster.Options(1, 1, settings, false).forBusyMachine());
    runbook = new Runbook(cluster, "docs/operating/SSO.md");
    runbook.replace("keycloak.example.com", keycloak::host);
    runbook.run("Keycloak");

    keycloak.createRealm();
    String mappers =
        "/corp/client-scopes/"
            + keycloak.find("/corp/client-scopes", "roles").getString("id")
            + "/protocol-mappers/models";
    JsonObject roles = keycloak.find(mappers, "realm roles");
    roles.getJsonObject("config").put("id.token.claim", "true");
    keycloak.admin("PUT", mappers + "/" + roles.getString("id"), roles.encode());
  }

  /** Keycloak must end before its directory is deleted. */
  @AfterAll
  static void stop() {
    Optional.ofNullable(keycloak).ifPresent(Keycloak::close);
    Optional.ofNullable(cluster).ifPresent(DevCluster::close);
  }

  @BeforeEach
  void openBrowser() throws Exception {
    browser = keycloak.newBrowser();
  }

  private JsonObject exchange(String token) throws Exception {
    HttpRequest request =
        Keycloak.form(
            cluster.url().resolve("/v1/auth/token").toString(),
            "grant_type=urn:ietf:params:oauth:grant-type:token-exchange&subject_token=" + token);
    return new JsonObject(browser.send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  private void write(String key, String token) throws Exception {
    JsonObject exchanged = exchange(token);
    assertThat(exchanged.getMap()).containsKey("access_token");
    Map<String, String> environment =
        Map.of(
            "XDG_CONFIG_HOME",
            directory.toString(),
            "QUORATE_URL",
            cluster.url().toString(),
            "QUORATE_TOKEN",
            exchanged.getString("access_token"));
    Cli.runInProcess(environment, new byte[0], List.of("kv", "put", key, "1")).orFail();
  }

  private void signIn(SignOn signOn, String user) {
    signOn.withBrowser(
        URI.create("http://127.0.0.1:8250/callback"), (url, state) -> visit(url, user));
  }

  /** Fills in the login page if there is one, and returns the parameters of the redirect. */
  private Map<String, String> visit(URI url, String user) {
    HttpResponse<String> page =
        browser
            .sendAsync(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString())
            .join();
    Matcher form = LOGIN_FORM.matcher(page.body());
    if (form.find()) {
      loginPages++;
      page =
          browser
              .sendAsync(
                  Keycloak.form(
                      form.group(1).replace("&amp;", "&"),
                      "username=" + user + "&password=" + Keycloak.SECRET),
                  HttpResponse.BodyHandlers.ofString())
              .join();
    }
    assertThat(page.statusCode()).as(page.body()).isEqualTo(302);
    return new QueryStringDecoder(page.headers().firstValue("Location").orElseThrow())
        .parameters().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, parameter -> parameter.getValue().get(0)));
  }

  @Test
  void theAudienceMapperAdmitsAPersonAndAServiceAccount() throws Exception {
    write("shared", keycloak.personToken("quorate", "ada"));
    write("shared", keycloak.serviceToken("nightly"));
    assertThat(runbook.command("quorate kv history shared"))
        .contains(ADA + " [ada]", "[service-account-nightly]");
  }

  @Test
  void theSamePersonsTokenForAnotherClientIsRejected() throws Exception {
    String token = keycloak.personToken("wiki", "ada");
    assertThat(
            new String(
                Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]), StandardCharsets.UTF_8))
        .contains("data-team", "\"aud\":\"account\"");
    assertThat(exchange(token).getString("detail")).contains("invalid subject_token");
  }

  @Test
  void theNameStandsBesideTheId() throws Exception {
    signIn(client.auth().signOn("keycloak"), "ada");
    assertThat(client.auth().whoami().subject()).isEqualTo(ADA);
    assertThat(client.auth().whoami().displayName()).isEqualTo("ada");
    assertThat(runbook.command("quorate session list")).containsPattern(ADA + " .* ada");
    assertThat(runbook.command("quorate audit list")).containsPattern(ADA + "\\S* \\[ada]");
    assertThat(runbook.attempt("quorate user disable keycloak:ada").err())
        .contains("nobody was disabled", "display name of " + ADA);
  }

  @Test
  void afterASignOutOnlyThePromptBringsTheLoginPageBack() {
    SignOn signOn = client.auth().signOn("keycloak");
    signIn(signOn, "ada");
    client.auth().logout();
    signIn(signOn, "ada");
    assertThat(loginPages).isEqualTo(1);
    client.auth().logout();
    signIn(signOn.reauthenticate(), "ada");
    assertThat(loginPages).isEqualTo(2);
  }

  @Test
  void groupsComeFromSignedUserInfo() throws Exception {
    assertThat(keycloak.userInfo(keycloak.personToken("quorate", "bob"))).startsWith("eyJ");
    runbook.command("quorate issuer update keycloak --add-grant groups=analysts:default:reader");
    signIn(client.auth().signOn("keycloak"), "bob");
    assertThat(client.auth().whoami().roles()).containsExactly("reader");
  }
}
