package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.Identities;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.SessionInfo;
import io.quorate.client.admin.UserInfo;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Login, token rotation and revocation on a cluster with two gateways. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SlowTest
@Tag(Suite.ACCESS)
final class IdentityIT {
  /** Five seconds are promised, and judged where nothing else runs ({@code -Dlimits=true}). */
  private static final Duration REVOKED_WITHIN =
      Duration.ofSeconds(Boolean.getBoolean("limits") ? 5 : 60);

  private static final String PASSWORD = "correct horse battery";

  private static DevCluster cluster;
  private static DevCluster.AnotherGateway strict;
  private static URI other;
  private static TokenEndpoints everywhere;
  private static QuorateClient owner;
  private static Theft theft;

  /** A refresh token that two have used at once, what each got for it, and the victim goes on. */
  private record Theft(JsonNode victims, JsonNode thiefs, long atNanos) {
    /** Until then an old token gets the same answer again, which may have been lost. */
    private static final Duration TOLD_AGAIN = Duration.ofSeconds(31);

    static Theft commit() throws IOException {
      String stolen = Objects.requireNonNull(user("robbed", "writer").refreshToken());
      JsonNode victims = Json.parse(refresh(stolen).text());
      JsonNode thiefs = Json.parse(refresh(stolen).text());
      assertThat(refresh(victims.required("refresh_token").asText()).status()).isEqualTo(200);
      return new Theft(victims, thiefs, System.nanoTime());
    }

    void awaitTolerance() throws InterruptedException {
      long passedMs = (System.nanoTime() - atNanos) / 1_000_000;
      Thread.sleep(Math.max(0, TOLD_AGAIN.toMillis() - passedMs));
    }
  }

  @BeforeAll
  static void start() throws Exception {
    cluster = SharedCluster.get();
    strict = cluster.startGateway(Map.of("QUORATE_AUTH_WRONG_PASSWORDS", "3"));
    other = strict.url();
    everywhere = new TokenEndpoints(cluster, cluster.url(), other);
    owner = cluster.client("default");
    theft = Theft.commit();
  }

  @AfterAll
  static void stop() throws InterruptedException {
    if (everywhere != null) {
      everywhere.close();
    }
    if (strict != null) {
      strict.process().kill();
    }
  }

  private static QuorateClient client() {
    return QuorateClient.builder(cluster.url())
        .tokens(TokenStore.inMemory())
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  private static Identities users() {
    return owner.identities();
  }

  /** Signed in as a new user. */
  private static Tokens user(String name, String role) {
    users().createUser(name, List.of(role), PASSWORD);
    return client().auth().login("default", name, PASSWORD);
  }

  private static void awaitRefused(String what, String token) throws InterruptedException {
    Await.until(what, REVOKED_WITHIN, () -> everywhere.accepting(token), List::isEmpty);
  }

  private static Response login(URI gateway, String user, String password) throws IOException {
    return post(
        gateway,
        "/v1/auth/login",
        Json.object().put("tenant", "default").put("username", user).put("password", password));
  }

  private static Response post(URI gateway, String path, Object body) throws IOException {
    try (HttpConnection connection = HttpConnection.judged(gateway, 30_000)) {
      return connection.send(
          "POST",
          path,
          body.toString().getBytes(StandardCharsets.UTF_8),
          "Content-Type",
          "application/json");
    }
  }

  private static Response refresh(String token) throws IOException {
    return post(
        cluster.url(),
        "/v1/auth/token",
        Json.object().put("grant_type", "refresh_token").put("refresh_token", token));
  }

  private static ErrorCode refusal(Runnable call) {
    QuorateException error = catchThrowableOfType(QuorateException.class, call::run);
    assertThat(error).isNotNull();
    return error.code();
  }

  @Test
  void aNewUserChoosesAPasswordAndWorks() {
    UserInfo made = users().createUser("newcomer", List.of("writer"), null);
    String oneTime = Objects.requireNonNull(made.oneTimePassword());
    QuorateClient newcomer = client();
    assertThat(refusal(() -> newcomer.auth().login("default", "newcomer", oneTime)))
        .isEqualTo(ErrorCode.PASSWORD_CHANGE_NEEDED);
    newcomer.auth().changePassword("default", "newcomer", oneTime, PASSWORD);
    newcomer.kv().put("identity/newcomer", new byte[] {1});

    assertThat(refusal(() -> newcomer.identities().users())).isEqualTo(ErrorCode.PERMISSION_DENIED);
    assertThat(refusal(() -> client().auth().login("default", "newcomer", oneTime)))
        .isEqualTo(ErrorCode.UNAUTHENTICATED);
  }

  @Test
  void aRevokedSessionIsRefusedByAllGatewaysAndNodesWithinFiveSeconds() throws Exception {
    String token = user("revoked", "writer").accessToken();
    String bystander = user("bystander", "writer").accessToken();
    assertThat(everywhere.accepting(token)).hasSize(everywhere.size());
    List<SessionInfo> sessions = users().sessions("revoked");
    assertThat(sessions).hasSize(1);

    assertThat(users().endSessions("revoked", sessions.get(0).id())).isEqualTo(1);
    awaitRefused("a revoked session", token);
    assertThat(everywhere.accepting(bystander)).hasSize(everywhere.size());
  }

  @Test
  void whateverTakesRightsAwayEndsTokens() throws Exception {
    String disabled = user("disabled", "writer").accessToken();
    users().setDisabled("disabled", true);
    awaitRefused("a disabled user", disabled);

    String deleted = user("deleted", "writer").accessToken();
    users().deleteUser("deleted");
    awaitRefused("a deleted user", deleted);

    String reset = user("forgetful", "writer").accessToken();
    assertThat(users().resetPassword("forgetful").oneTimePassword()).isNotNull();
    awaitRefused("a reset password", reset);
  }

  @Test
  void aClientGetsOtherRolesByItself() throws Exception {
    users().createUser("demoted", List.of("writer"), PASSWORD);
    QuorateClient demoted = client();
    String before = demoted.auth().login("default", "demoted", PASSWORD).accessToken();
    demoted.kv().put("identity/demoted", new byte[] {1});
    users().setRoles("demoted", List.of("reader"));

    awaitRefused("a token with old roles", before);
    assertThat(demoted.kv().get("identity/demoted")).isPresent();
    assertThat(refusal(() -> demoted.kv().put("identity/demoted", new byte[] {2})))
        .isEqualTo(ErrorCode.PERMISSION_DENIED);
  }

  /** Last, since the thief comes later than an answer is given again. */
  @Test
  @Order(Integer.MAX_VALUE)
  void aStolenRefreshTokenIsFoundOut() throws Exception {
    theft.awaitTolerance();
    assertThat(refresh(theft.thiefs().required("refresh_token").asText()).status()).isEqualTo(401);

    awaitRefused("a stolen session", theft.victims().required("access_token").asText());
    assertThat(users().sessions("robbed")).isEmpty();
  }

  @Test
  void anApiKeySignsInUntilItIsRevoked() throws Exception {
    users().createServiceAccount("robot", List.of("writer"));
    ApiKeyInfo key = users().createApiKey("nightly", "robot", List.of("reader"), "1d");
    String secret = Objects.requireNonNull(key.apiKey());
    QuorateClient robot = client();
    String token = robot.auth().loginWithApiKey(secret).accessToken();
    assertThat(robot.auth().whoami().roles()).containsExactly("reader");
    assertThat(refusal(() -> robot.kv().put("identity/robot", new byte[0])))
        .isEqualTo(ErrorCode.PERMISSION_DENIED);
    assertThat(everywhere.accepting(token)).hasSize(everywhere.size());
    Await.until(
        "its use is recorded",
        Duration.ofSeconds(10),
        users()::apiKeys,
        keys -> keys.stream().anyMatch(known -> known.lastUsedAt() != null));

    users().deleteApiKey(key.id());
    awaitRefused("a revoked API key", token);
    assertThat(refusal(() -> client().auth().loginWithApiKey(secret)))
        .isEqualTo(ErrorCode.UNAUTHENTICATED);
  }

  @Test
  void aSignOutEndsTheSession() throws Exception {
    users().createUser("leaving", List.of("reader"), PASSWORD);
    QuorateClient leaving = client();
    Tokens tokens = leaving.auth().login("default", "leaving", PASSWORD);
    leaving.auth().logout();

    awaitRefused("a session that was signed out of", tokens.accessToken());
    assertThat(refresh(Objects.requireNonNull(tokens.refreshToken())).status()).isEqualTo(401);
  }

  @Test
  void whoGuessesIsSlowedDownAndNobodyElse() throws Exception {
    users().createUser("wanted", List.of("reader"), PASSWORD);
    for (String user : List.of("wanted", "nobody")) {
      List<Integer> answers = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        answers.add(login(other, user, "guess").status());
      }
      assertThat(answers).as(user).containsExactly(401, 401, 401, 429, 429);
    }
    assertThat(login(cluster.url(), "wanted", PASSWORD).status()).isEqualTo(200);
  }

  /**
   * Wrong passwords of somebody and of nobody, in turn: the answers are the same, and time does not
   * tell them apart. {@code -Dlogin.samples=1000} for a test that finds small differences.
   */
  @LongTest
  @Test
  void aStrangerDoesNotLearnWhoExists() throws Exception {
    int samples = Integer.getInteger("login.samples", 40);
    users().createUser("somebody", List.of("reader"), PASSWORD);
    long[] somebody = new long[samples];
    long[] nobody = new long[samples];
    for (int i = -10; i < samples; i++) {
      long known = nanosOf("somebody");
      long unknown = nanosOf("nobody-" + i);
      if (i >= 0) {
        somebody[i] = known;
        nobody[i] = unknown;
      }
    }
    double p = MannWhitney.pValue(somebody, nobody);
    System.out.printf("%d sign-ins each as somebody and as nobody: p = %.3f%n", samples, p);

    // Short runs are many: one in a hundred would fail by chance.
    assertThat(p).isGreaterThan(samples < 1_000 ? 0.0001 : 0.01);
  }

  private static long nanosOf(String user) throws IOException {
    long start = System.nanoTime();
    Response answer = login(cluster.url(), user, "guess");
    long nanos = System.nanoTime() - start;
    assertThat(answer.status()).isEqualTo(401);
    assertThat(answer.text()).contains("tenant, user name or password is wrong");
    return nanos;
  }
}
