package io.quorate.gateway.issuer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tokens of an issuer on loopback, by discovery and TLS as in real life. */
final class TokenExchangeTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final long NOW = 1_800_000_000L;
  private static final String CLUSTER = "https://cluster.invalid";

  private final TestIssuer issuer = new TestIssuer(VERTX);
  private final MovableClock clock = new MovableClock();
  private final Catalog catalog = new Catalog();
  private TokenExchange exchange;

  @BeforeEach
  void allow() {
    exchange =
        exchange(
            new IssuerAccess(
                Set.of(issuer.host()), true, authority(), Optional.empty(), Optional.empty()));
    catalog.view =
        CatalogView.newBuilder()
            .addTenants(TenantRecord.newBuilder().setTenantId(2).setName("a"))
            .addTenants(TenantRecord.newBuilder().setTenantId(3).setName("b"))
            .addIssuers(record())
            .build();
  }

  @AfterEach
  void stop() {
    issuer.close();
  }

  @AfterAll
  static void close() {
    VERTX.close();
  }

  private TokenExchange exchange(IssuerAccess access) {
    return new TokenExchange(VERTX, catalog, clock, access);
  }

  private static Optional<Path> authority() {
    return Optional.of(TestIssuer.file("issuer.pem"));
  }

  private IssuerRecord.Builder record() {
    return IssuerRecord.newBuilder()
        .setName("corp")
        .setUrl(issuer.url())
        .setAudience("quorate")
        .setUsernameClaim("sub")
        .addGrants(grant("groups", "devs", 2, "writer"))
        .addGrants(grant("groups", "leads", 2, "owner"))
        .addGrants(grant("org", "b-team", 3, "reader"));
  }

  private static IssuerRecord.Grant grant(String claim, String value, int tenantId, String role) {
    return IssuerRecord.Grant.newBuilder()
        .setClaim(claim)
        .setValue(value)
        .setTenantId(tenantId)
        .addRoles(role)
        .build();
  }

  private JsonObject claims() {
    return new JsonObject()
        .put("iss", issuer.url())
        .put("aud", "quorate")
        .put("sub", "ada")
        .put("iat", NOW)
        .put("exp", NOW + 300)
        .put("groups", new JsonArray().add("devs").add("leads").add("others"));
  }

  private ExternalIdentity identify(String token, String... tenant) {
    try {
      return exchange
          .identify(token, List.of(tenant).stream().findFirst())
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    } catch (CompletionException e) {
      throw (RuntimeException) e.getCause();
    }
  }

  private void assertRefused(ErrorCode code, String token, String... tenant) {
    assertThatThrownBy(() -> identify(token, tenant))
        .isInstanceOfSatisfying(
            QuorateException.class, refused -> assertThat(refused.code()).isEqualTo(code));
  }

  @Test
  void claimsGiveTenantAndRoles() {
    ExternalIdentity ada = identify(issuer.token(claims()));
    assertThat(ada.tenant().getName()).isEqualTo("a");
    assertThat(ada.username()).isEqualTo("corp:ada");
    assertThat(ada.roles()).containsExactly("owner", "writer");
    assertThat(ada.expiresAtSeconds()).isEqualTo(NOW + 300);
    assertThat(identify(issuer.sign("ES256", "e1", claims()))).isEqualTo(ada);
    assertThat(issuer.requests).hasSize(2);

    String both = issuer.token(claims().put("org", "b-team"));
    assertThat(identify(both, "b").roles()).containsExactly("reader");
    assertRefused(ErrorCode.INVALID_ARGUMENT, both);
    assertRefused(ErrorCode.UNAUTHENTICATED, issuer.token(claims()), "b");

    TenantRecord deleted = catalog.view.getTenants(1).toBuilder().setRemoveAtMs(1).build();
    catalog.view = catalog.view.toBuilder().setTenants(1, deleted).build();
    assertThat(identify(both).tenant().getName()).isEqualTo("a");
  }

  @Test
  void whatIsNotExactlyRightIsRefused() {
    for (JsonObject claims :
        List.of(
            claims().put("aud", "other"),
            claims().put("aud", new JsonArray().add("others")),
            claims().put("iss", issuer.url() + "/"),
            claims().put("exp", NOW),
            claims().put("exp", "never"),
            claims().putNull("exp"),
            claims().put("nbf", NOW + TokenChecks.CLOCK_SKEW_SECONDS + 1),
            claims().put("iat", NOW + TokenChecks.CLOCK_SKEW_SECONDS + 1),
            claims().putNull("iat"),
            claims().putNull("sub"),
            claims().put("sub", "a\nb"),
            claims().put("sub", "s".repeat(256)),
            claims().put("groups", "none"))) {
      assertRefused(ErrorCode.UNAUTHENTICATED, issuer.token(claims));
    }
    String good = issuer.token(claims());
    for (String token :
        List.of(
            "",
            "a.b.c",
            good + ".",
            good.substring(0, good.length() - 8) + "AAAAAAAA",
            issuer.sign("RS256", "e1", claims()),
            issuer.sign("HS256", "s1", claims()),
            issuer.sign("none", "r1", claims()),
            issuer.sign(
                new JsonObject()
                    .put("alg", "RS256")
                    .put("kid", "r1")
                    .put("crit", new JsonArray().add("x")),
                claims()))) {
      assertRefused(ErrorCode.UNAUTHENTICATED, token);
    }
    clock.seconds.addAndGet(IssuerKeys.PAUSE_MS / 1_000);
    assertRefused(ErrorCode.UNAUTHENTICATED, issuer.sign("RS256", "r9", claims()));
    assertThat(identify(good).username()).isEqualTo("corp:ada");
  }

  @Test
  void anAddressThatNobodyVerifiedIsNoName() {
    catalog.view =
        catalog.view.toBuilder().setIssuers(0, record().setUsernameClaim("email")).build();
    JsonObject claims = claims().put("email", "ada@example.com");
    assertRefused(ErrorCode.UNAUTHENTICATED, issuer.token(claims));
    assertThat(identify(issuer.token(claims.put("email_verified", true))).username())
        .isEqualTo("corp:ada@example.com");
  }

  private void grantOnly(String claim, String value) {
    catalog.view =
        catalog.view.toBuilder()
            .setIssuers(0, record().clearGrants().addGrants(grant(claim, value, 2, "reader")))
            .build();
  }

  private String tokenWith(String json) {
    return issuer.token(claims().mergeIn(new JsonObject(json.replace('\'', '"'))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          email              | a@b.c | {'email':'a@b.c','email_verified':true}
          email              | a@b.c | {'email':'a@b.c','email_verified':'true'}
          phone_number       | +1    | {'phone_number':'+1','phone_number_verified':true}
          realm_access.roles | team  | {'realm_access':{'roles':['team']}}
          access.my.app.role | team  | {'access':{'my':{},'my.app':{'role':'team'}}}
          https://a.b/groups | team  | {'https://a.b/groups':['team']}
          staff              | true  | {'staff':true}
          org                | 42    | {'org':42}
          org                | 42    | {'org':[null,7,42]}
          """)
  void aGrantMatches(String claim, String value, String claims) {
    grantOnly(claim, value);
    assertThat(identify(tokenWith(claims)).roles()).containsExactly("reader");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          email        | a@b.c  | {'email':'a@b.c','email_verified':false}
          email        | a@b.c  | {'email':'a@b.c','email_verified':'false'}
          email        | a@b.c  | {'email':['a@b.c']}
          user.email   | a@b.c  | {'user':{'email':'a@b.c'},'email_verified':true}
          phone_number | +1     | {'phone_number':'+1','email_verified':true}
          a.b          | team   | {'a.b':'other','a':{'b':'team'}}
          staff        | true   | {'staff':false}
          staff        | null   | {'staff':[null]}
          org          | [team] | {'org':[['team']]}
          """)
  void aGrantDoesNotMatch(String claim, String value, String claims) {
    grantOnly(claim, value);
    assertRefused(ErrorCode.UNAUTHENTICATED, tokenWith(claims));
  }

  @Test
  void aSubjectMayHave255Characters() {
    String subject = "s".repeat(255);
    assertThat(identify(issuer.token(claims().put("sub", subject))).username())
        .isEqualTo("corp:" + subject);
  }

  @Test
  void anIssuerWithoutVerifiedAddressesCanNameUsersByAnotherClaim() {
    String token = tokenWith("{'email':'ada@b.c','preferred_username':'ada@b.c'}");
    catalog.view =
        catalog.view.toBuilder().setIssuers(0, record().setUsernameClaim("email")).build();
    assertThatThrownBy(() -> identify(token))
        .isInstanceOfSatisfying(
            ProviderRejection.class,
            cause -> assertThat(cause.facts()).contains("preferred_username"));
    catalog.view =
        catalog.view.toBuilder()
            .setIssuers(0, record().setUsernameClaim("preferred_username"))
            .build();
    assertThat(identify(token).username()).isEqualTo("corp:ada@b.c");
  }

  @Test
  void theIssuersClockMayBeAhead() {
    assertThat(identify(issuer.token(claims().put("iat", NOW + 90).put("nbf", NOW + 90))).roles())
        .isNotEmpty();
  }

  @Test
  void issuersWithOneUrlAreTriedInTurn() {
    IssuerRecord.Builder second =
        record().setName("second").clearGrants().addGrants(grant("sub", "ada", 3, "owner"));
    catalog.view = catalog.view.toBuilder().addIssuers(second).build();
    assertThat(identify(issuer.token(claims()), "b").username()).isEqualTo("second:ada");
  }

  @Test
  void twoHundredGroupsAreMatchedWithManyGrants() {
    IssuerRecord.Builder many = record().clearGrants();
    JsonArray groups = new JsonArray();
    for (int i = 0; i < 25_000; i++) {
      many.addGrants(grant("groups", new UUID(0, i).toString(), 2, "role" + i));
    }
    for (int i = 24_998; i < 25_198; i++) {
      groups.add(new UUID(0, i).toString());
    }
    catalog.view = catalog.view.toBuilder().setIssuers(0, many).build();
    String token = issuer.token(claims().put("groups", groups));
    assertThat(token.length()).isGreaterThan(10_000);
    long fastestNanos = Long.MAX_VALUE;
    for (int i = 0; i < 50; i++) {
      long startNanos = System.nanoTime();
      assertThat(identify(token).roles()).containsExactly("role24998", "role24999");
      fastestNanos = Math.min(fastestNanos, System.nanoTime() - startNanos);
    }
    if (Boolean.getBoolean("limits")) {
      assertThat(Duration.ofNanos(fastestNanos)).isLessThan(Duration.ofMillis(5));
    }
  }

  @Test
  void knownKeysServeForSomeHoursOfAnOutage() {
    String token = issuer.token(claims().put("exp", NOW + 86_400));
    identify(token);
    issuer.answer = "down";
    clock.seconds.addAndGet(IssuerKeys.MAX_AGE_MS / 1_000);
    assertThat(identify(token).username()).isEqualTo("corp:ada");
    assertThat(identify(token).username()).isEqualTo("corp:ada");
    assertThat(issuer.requests).hasSize(3);

    clock.seconds.set(NOW + IssuerKeys.MAX_OUTAGE_AGE_MS / 1_000);
    assertRefused(ErrorCode.ISSUER_UNAVAILABLE, token);
  }

  @Test
  void aWithdrawnKeyIsRejectedAfterAnHour() {
    String token = issuer.token(claims().put("exp", NOW + 86_400));
    identify(token);
    issuer.changeKeys(keys -> keys.remove(0));
    clock.seconds.addAndGet(IssuerKeys.MAX_AGE_MS / 1_000);
    assertRefused(ErrorCode.UNAUTHENTICATED, token);
  }

  @Test
  void newKeysAreFoundAndUnknownOnesDoNotMakeUsAskAndAsk() {
    identify(issuer.token(claims()));
    issuer.rotate("r2");
    for (int i = 0; i < 20; i++) {
      assertRefused(ErrorCode.ISSUER_UNAVAILABLE, issuer.token(claims()));
    }
    assertThat(issuer.requests).hasSize(2);
    clock.seconds.addAndGet(IssuerKeys.PAUSE_MS / 1_000);
    assertThat(identify(issuer.token(claims())).username()).isEqualTo("corp:ada");
    assertThat(issuer.requests).hasSize(4);
  }

  @Test
  void keysAreFetchedAgainAfterTheClockHasGoneBack() {
    clock.seconds.set(NOW + 86_400);
    identify(issuer.token(claims().put("exp", NOW + 86_400 + 60)));
    clock.seconds.set(NOW);
    issuer.rotate("r2");

    assertThat(identify(issuer.token(claims())).username()).isEqualTo("corp:ada");
  }

  @Test
  void aTokenNeedsNoKeyIdWhenItLeavesNoChoice() {
    String token = issuer.sign(new JsonObject().put("alg", "RS256"), claims());
    issuer.changeKeys(keys -> keys.getJsonObject(0).remove("kid"));
    assertThat(identify(token).username()).isEqualTo("corp:ada");

    issuer.changeKeys(keys -> keys.add(keys.getJsonObject(0).copy().put("kid", "r0")));
    clock.seconds.addAndGet(IssuerKeys.MAX_AGE_MS / 1_000);
    JsonObject later = claims().put("exp", NOW + 2 * IssuerKeys.MAX_AGE_MS);
    assertRefused(
        ErrorCode.UNAUTHENTICATED, issuer.sign(new JsonObject().put("alg", "RS256"), later));
  }

  @Test
  void malformedKeysAreIgnored() {
    JsonObject rsa = new JsonObject().put("kty", "RSA");
    JsonObject ec = new JsonObject().put("kty", "EC").put("crv", "P-256");
    issuer.changeKeys(keys ->
        keys.add(0, rsa.copy().put("kid", "bad1").put("n", "!").put("e", "AQAB"))
            .add(0, rsa.copy().put("kid", "bad2").put("n", 7).put("e", "AQAB"))
            .add(0, rsa.copy().put("kid", "bad3").put("n", "x".repeat(400)))
            .add(0, rsa.copy().put("kid", "short").put("n", "x".repeat(40)).put("e", "AQAB"))
            .add(0, ec.copy().put("kid", "bad4").put("x", "AA"))
            .add(0, "no key at all"));
    assertThat(identify(issuer.token(claims())).username()).isEqualTo("corp:ada");
    assertThat(identify(issuer.sign("ES256", "e1", claims())).username()).isEqualTo("corp:ada");
  }

  @Test
  void gatewaysGoOnlyWhereTheyMay() {
    String token = issuer.token(claims());
    for (IssuerAccess access :
        List.of(
            IssuerAccess.NONE,
            new IssuerAccess(
                Set.of("localhost"), true, authority(), Optional.empty(), Optional.empty()),
            new IssuerAccess(
                Set.of(issuer.host()), false, authority(), Optional.empty(), Optional.empty()))) {
      exchange = exchange(access);
      assertRefused(ErrorCode.ISSUER_UNAVAILABLE, token);
    }
    assertThat(issuer.requests).isEmpty();
    exchange =
        exchange(
            new IssuerAccess(
                Set.of(issuer.host()), true, Optional.empty(), Optional.empty(), Optional.empty()));
    assertRefused(ErrorCode.ISSUER_UNAVAILABLE, token); // nobody has signed its certificate
    assertThat(issuer.requests).isEmpty();
  }

  /** Makes the test's issuer the API server of a cluster, and returns the gateway's token file. */
  private Path useKubernetes(Path directory, Set<String> hosts, Optional<Path> authority)
      throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "first\n");
    var cluster =
        new KubernetesIssuer(
            CLUSTER, HostPort.parse(issuer.host()), authority().orElseThrow(), file);
    exchange =
        exchange(
            new IssuerAccess(
                hosts,
                !hosts.isEmpty(),
                authority,
                Optional.empty(),
                Optional.empty(),
                Optional.of(cluster)));
    catalog.view =
        catalog.view.toBuilder().addIssuers(record().setName("k8s").setUrl(CLUSTER)).build();
    return file;
  }

  @Test
  void aClustersKeysAreFetchedFromItsApiServerWithTheCurrentToken(@TempDir Path directory)
      throws IOException {
    Path file = useKubernetes(directory, Set.of(), Optional.empty());
    issuer.claimedUrl = CLUSTER;
    assertThat(identify(issuer.token(claims().put("iss", CLUSTER))).username())
        .isEqualTo("k8s:ada");
    assertThat(issuer.requests)
        .containsExactly("/.well-known/openid-configuration", "/openid/v1/jwks");

    Files.writeString(file, "second");
    issuer.rotate("r2");
    clock.seconds.addAndGet(10);
    assertThat(identify(issuer.token(claims().put("iss", CLUSTER))).username())
        .isEqualTo("k8s:ada");
    assertThat(issuer.authorizations)
        .containsExactly("Bearer first", "Bearer first", "Bearer second", "Bearer second");
  }

  @Test
  void theApiServerOfAnotherClusterGivesNoKeys(@TempDir Path directory) throws IOException {
    useKubernetes(directory, Set.of(), Optional.empty());
    assertRefused(ErrorCode.ISSUER_UNAVAILABLE, issuer.token(claims().put("iss", CLUSTER)));
    assertThat(issuer.requests).hasSize(1);
  }

  @Test
  void otherIssuersGetNeitherTheApiServerNorItsAuthorityNorItsToken(@TempDir Path directory)
      throws IOException {
    String token = issuer.token(claims());
    useKubernetes(directory, Set.of(), authority());
    assertRefused(ErrorCode.ISSUER_UNAVAILABLE, token);
    useKubernetes(directory, Set.of(issuer.host()), Optional.empty());
    assertRefused(ErrorCode.ISSUER_UNAVAILABLE, token);
    assertThat(issuer.requests).isEmpty();

    useKubernetes(directory, Set.of(issuer.host()), authority());
    assertThat(identify(token).username()).isEqualTo("corp:ada");
    assertThat(issuer.authorizations).isEmpty();
  }

  @Test
  void answersAreNotFollowedNorReadWithoutEnd() {
    issuer.location = "https://" + issuer.host() + "/elsewhere";
    assertRefused(ErrorCode.ISSUER_UNAVAILABLE, issuer.token(claims()));
    assertThat(issuer.requests).hasSize(1);

    issuer.location = "";
    issuer.answer = "x".repeat(GuardedFetch.MAX_BYTES + 1);
    exchange =
        exchange(
            new IssuerAccess(
                Set.of(issuer.host()), true, authority(), Optional.empty(), Optional.empty()));
    assertRefused(ErrorCode.ISSUER_UNAVAILABLE, issuer.token(claims()));

    issuer.answer = "";
    issuer.claimedUrl = "https://other.example.com";
    exchange =
        exchange(
            new IssuerAccess(
                Set.of(issuer.host()), true, authority(), Optional.empty(), Optional.empty()));
    assertRefused(ErrorCode.ISSUER_UNAVAILABLE, issuer.token(claims()));
  }

  @Test
  void privateNetworksAreKnown() throws UnknownHostException {
    for (String address :
        List.of(
            "127.0.0.1",
            "10.1.2.3",
            "172.16.0.1",
            "192.168.1.1",
            "169.254.169.254",
            "100.64.0.1",
            "0.0.0.0",
            "224.0.0.1",
            "255.255.255.255",
            "198.18.0.1",
            "::1",
            "fe80::1",
            "fd00::1",
            "::ffff:10.0.0.1",
            "2002:0a00:0001::",
            "2001::1",
            "64:ff9b::a00:1",
            "::")) {
      assertThat(PublicAddress.is(InetAddress.getByName(address))).as(address).isFalse();
    }
    for (String address : List.of("93.184.216.34", "8.8.8.8", "2606:2800:220:1::1")) {
      assertThat(PublicAddress.is(InetAddress.getByName(address))).as(address).isTrue();
    }
  }

  private static final class Catalog implements CatalogSource {
    volatile CatalogView view = CatalogView.getDefaultInstance();

    @Override
    public CatalogView current() {
      return view;
    }

    @Override
    public void suspectStale() {}
  }

  private static final class MovableClock extends Clock {
    final AtomicLong seconds = new AtomicLong(NOW);

    @Override
    public ZoneId getZone() {
      return ZoneId.of("UTC");
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }

    @Override
    public Instant instant() {
      return Instant.ofEpochSecond(seconds.get());
    }
  }
}
