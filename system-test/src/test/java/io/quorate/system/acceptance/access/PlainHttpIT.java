package io.quorate.system.acceptance.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What ordinary HTTP libraries send, the manual's programs, and files that people write by hand.
 */
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.ACCESS)
final class PlainHttpIT {
  private final DevCluster cluster;
  private final String user = "plain-" + UUID.randomUUID();
  private final ApiKeyInfo key;
  private final HttpClient http = HttpClient.newHttpClient();
  @AutoClose private final QuorateClient owner;
  @TempDir Path directory;

  PlainHttpIT(DevCluster cluster) {
    this.cluster = cluster;
    owner = cluster.client("default");
    var _ = owner.identities().createServiceAccount(user, List.of("writer"));
    key = owner.identities().createApiKey("plain", user, List.of(), "never");
  }

  private String send(String method, String path, String body, String... headers) throws Exception {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(cluster.url().resolve(path))
                .timeout(Duration.ofSeconds(30))
                .headers(headers)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private String byKey(String method, String path, String body) throws Exception {
    return send(
        method,
        path,
        body,
        "Authorization",
        "Bearer " + key.apiKey(),
        "Content-Type",
        "application/json");
  }

  private String token(String form, String authorization) throws Exception {
    return send(
        "POST",
        "/v1/auth/token",
        form,
        "Content-Type",
        "application/x-www-form-urlencoded",
        "Authorization",
        authorization);
  }

  @Test
  void anApiKeyIsABearerTokenUntilItIsRevoked() throws Exception {
    String path = "/v1/kv/" + user;
    String value = "x".repeat(1 << 20);
    // The connection changes to HTTP/2 first, so that the upload waits for the key on a stream.
    assertThat(send("GET", path, "", "Authorization", "Bearer " + key.apiKey() + "0"))
        .startsWith("401")
        .contains("API key is not valid");
    assertThat(byKey("PUT", path, value)).startsWith("201");
    assertThat(byKey("GET", path, "")).isEqualTo("200 " + value);
    assertThat(byKey("GET", "/v1/auth/whoami", "")).contains(user);

    var _ = owner.identities().setRoles(user, List.of("reader"));
    Await.untilTrue("the new role", () -> byKey("PUT", path, "").startsWith("403"));
    owner.identities().deleteApiKey(key.id());
    Await.untilTrue("the revocation", () -> byKey("GET", path, "").startsWith("401"));
  }

  @Test
  void theTokenRouteTakesOauthsForms() throws Exception {
    String grant = "grant_type=client_credentials&scope=all";
    String basic = Base64.getEncoder().encodeToString((user + ":" + key.apiKey()).getBytes(UTF_8));
    assertThat(
            List.of(
                token(grant, "Basic " + basic),
                token(grant + "&client_id=a&client_secret=" + key.apiKey() + "%0A", ""),
                token(
                    "{\"grant_type\":\"api_key\",\"api_key\":\"" + key.apiKey() + "\\r\\n\"}", "")))
        .allSatisfy(response -> assertThat(response).startsWith("200").contains("access_token"));
    assertThat(token(grant + "&client_secret=wrong", ""))
        .startsWith("401")
        .contains("\"error\":\"invalid_client\"");
    assertThat(token(grant, "Basic ???")).startsWith("400").contains("invalid_request");
  }

  @Test
  void theSpellingsOfOtherLanguagesAreUnderstoodOrExplained() throws Exception {
    var _ = owner.kv().put(user, "hidden".getBytes(UTF_8));
    assertThat(byKey("GET", "/v1/kv?keys_only=True&page_token=&prefix=" + user, ""))
        .contains(user)
        .doesNotContain("hidden");
    assertThat(byKey("GET", "/v1/leases?page_token=", "")).startsWith("200");
    assertThat(
            byKey(
                "POST",
                "/v1/batch",
                "{\"operations\":[{\"put\":{\"key\":\"a\",\"value\":{\"b\":1}}}]}"))
        .startsWith("400")
        .contains("serialize the object");
  }

  @ParameterizedTest
  @ValueSource(strings = {"node client.mjs", "go run client.go"})
  void theProgramOfTheManualRuns(String line) throws Exception {
    List<String> command = new ArrayList<>(List.of(line.split(" ")));
    Programs.assume(command.get(0));
    command.add(
        cluster
            .distribution()
            .root()
            .resolve("docs/examples")
            .resolve(command.remove(command.size() - 1))
            .toString());
    Map<String, String> environment =
        Map.of(
            "QUORATE_URL", "http://" + cluster.url().getAuthority(), "QUORATE_TOKEN", key.apiKey());

    assertThat(Command.run(command, environment, Duration.ofMinutes(4)).orFail().out())
        .matches("get: one\nconflict: three\nwatch: two\nlock: [0-9]+\n");
  }

  private Command.Ended importing(String json, String... options) throws IOException {
    Path file =
        Files.writeString(directory.resolve("in.json"), json.replace('\'', '"').replace("@", user));
    return new Cli(cluster, cluster.session())
        .runInProcess(
            Stream.concat(Stream.of("kv", "import", file.toString()), Stream.of(options))
                .toArray(String[]::new));
  }

  private String stored() {
    return new String(owner.kv().get(user).orElseThrow().value(), UTF_8);
  }

  @Test
  void importTakesObjectsAsValues() throws IOException {
    String file = "{'key':'@','value':{'host': 'pg', 'price': 1.10e2}}";
    assertThat(importing(file).err()).contains("--json-values");
    assertThat(importing(file, "--json-values").orFail().out()).contains("imported 1 record in");
    assertThat(stored()).isEqualTo("{\"host\":\"pg\",\"price\":1.10e2}");
  }

  @Test
  void importTakesAMapAndItsDryRunCountsExistingKeys() throws IOException {
    String file = "{\n  '@': 'one'\n}\n";
    assertThat(importing(file, "--dry-run").err()).hasLineCount(1).contains("add --map");
    importing(file, "--map").orFail();
    assertThat(importing("{'@': 2, '@/new': true}", "--map", "--json-values", "--dry-run").out())
        .contains("2 records would be imported, 0 lines rejected, 1 existing key overwritten");
    assertThat(stored()).isEqualTo("one");
  }

  @Test
  void importTakesTheResponseOfConsulsApi() throws IOException {
    importing(
            "[{'LockIndex':0,'Key':'@','Flags':0,'Value':'b25l'},{'Key':'@/','Flags':0,'Value':null}]")
        .orFail();
    assertThat(stored()).isEqualTo("one");
  }

  @Test
  void importChecksASmallFileFirst() throws IOException {
    assertThat(importing("{'key':'@','value':'1'}\n{'key'\n").err())
        .contains("line 2", "nothing was written");
    assertThat(owner.kv().get(user)).isEmpty();
  }
}
