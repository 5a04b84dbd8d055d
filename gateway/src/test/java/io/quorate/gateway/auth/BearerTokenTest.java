package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.fake.MovableClock;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.GrantRecord;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

final class BearerTokenTest {
  private static final TestKeys KEY = TestKeys.generate("k1");
  private static final TestKeys STRANGER = TestKeys.generate("k1");
  private static final String HEADER = "{\"alg\":\"RS256\",\"typ\":\"JWT\",\"kid\":\"k1\"}";

  private final MovableClock clock = new MovableClock();
  private final TestKeys.Catalogs catalogs = new TestKeys.Catalogs(TestKeys.catalog(KEY.record(1)));
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final Authenticator authenticator =
      authenticator(catalogs, clock, new GatewayMetrics(registry));

  /** As the gateway makes it. */
  static Authenticator authenticator(CatalogSource catalogs, Clock clock, GatewayMetrics metrics) {
    return new TokenVerifier(catalogs::current, () -> clock.millis() / 1_000, metrics::token)
        ::verify;
  }

  @Test
  void aGoodTokenTellsWhoCalls() {
    Principal principal = authenticator.authenticate("Bearer " + good());

    assertThat(principal)
        .isEqualTo(
            TestCatalogs.principal(
                "ada", 7, "acme", Set.of(Role.WRITER), clock.seconds() + 900, "k1", "s1", 3));
  }

  @Test
  void whatATenantsRoleGrantsCountsAsItIsNow() {
    String token = with(claims -> claims.put("roles", new JsonArray().add("mine")));
    assertThat(authenticator.authenticate(token).data().read().isEmpty()).isTrue();

    RoleRecord role =
        RoleRecord.newBuilder()
            .setTenantId(7)
            .setName("mine")
            .addGrants(GrantRecord.newBuilder().setRead(true))
            .build();
    catalogs.view = catalogs.view.toBuilder().setRevision(2).addRoles(role).build();
    assertThat(authenticator.authenticate(token).data().read().isAll()).isTrue();

    catalogs.view = catalogs.view.toBuilder().setRevision(3).clearRoles().build();
    assertThat(authenticator.authenticate(token).data().read().isEmpty()).isTrue();
  }

  @TestFactory
  Stream<DynamicTest> otherSpellingsOfTheSchemeAreFine() {
    return Stream.of("bearer ", "BEARER ", "Bearer  ")
        .map(scheme ->
            DynamicTest.dynamicTest(
                "'" + scheme + "'",
                () ->
                    assertThat(authenticator.authenticate(scheme + good()).subject())
                        .isEqualTo("ada")));
  }

  @TestFactory
  Stream<DynamicTest> badTokensAreRefused() {
    Map<String, String> table = badHeaders();
    assertThat(table).hasSizeGreaterThanOrEqualTo(40);
    return table.entrySet().stream()
        .map(row ->
            DynamicTest.dynamicTest(
                row.getKey(),
                () -> {
                  assertRefused(row.getValue());
                  assertRefused(row.getValue()); // nor does the cache let it in
                }));
  }

  @Test
  void withoutAHeaderItIsRefused() {
    assertRefused(null);
  }

  @Test
  void aKnownTokenIsVerifiedOnce() {
    String header = "Bearer " + good();
    authenticator.authenticate(header);
    authenticator.authenticate(header);

    assertThat(count("hit")).isEqualTo(1);
    assertThat(count("miss")).isEqualTo(1);
  }

  @Test
  void aKnownTokenEndsWhenItExpires() {
    String header = "Bearer " + good();
    authenticator.authenticate(header);
    clock.advance(Duration.ofMinutes(15));

    assertRefused(header);
  }

  @Test
  void aRetiredKeyEndsItsKnownTokens() {
    String header = "Bearer " + good();
    authenticator.authenticate(header);
    catalogs.view = TestKeys.catalog(TestKeys.generate("k2").record(2));

    assertRefused(header);
  }

  @Test
  void aKeyReplacedUnderItsIdEndsItsKnownTokens() {
    String header = "Bearer " + good();
    authenticator.authenticate(header);
    catalogs.view = TestKeys.catalog(STRANGER.record(2));

    assertRefused(header);
  }

  @Test
  void aNewKeyLeavesTheOldOnesTokensGood() {
    String header = "Bearer " + good();
    authenticator.authenticate(header);
    catalogs.view = TestKeys.catalog(KEY.record(1), TestKeys.generate("k2").record(2));

    assertThat(authenticator.authenticate(header).subject()).isEqualTo("ada");
  }

  @Test
  void aRevocationEndsKnownAndUnknownTokensAlike() {
    String known = "Bearer " + good();
    authenticator.authenticate(known);
    String renewed = with(claims -> claims.put("gen", 4));
    String another = with(claims -> claims.put("sid", "s2"));
    authenticator.authenticate(another);
    catalogs.view =
        TestKeys.catalog(KEY.record(1)).toBuilder()
            .addRevocations(RevocationRecord.newBuilder().setSessionId("s1").setBelowGeneration(4))
            .build();

    assertRefused(known);
    assertRefused(with(claims -> claims.put("gen", 2)));
    assertThat(authenticator.authenticate(renewed).generation()).isEqualTo(4);
    assertThat(authenticator.authenticate(another).sessionId()).isEqualTo("s2");
    assertThat(count("hit")).as("nobody else has to be verified again").isEqualTo(1);
  }

  @Test
  void withoutAnyKeyNothingIsAccepted() {
    catalogs.view = TestKeys.catalog();
    String unsigned =
        "Bearer " + TestKeys.b64("{\"alg\":\"none\"}") + "." + TestKeys.b64(claims().encode());

    assertThatThrownBy(() -> authenticator.authenticate(unsigned))
        .isInstanceOfSatisfying(
            QuorateException.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }

  @Test
  void aVerifiedTokenIsNotVerifiedAgain() {
    String token = good();
    Principal first = authenticator.authenticate("Bearer " + token);
    assertThat(authenticator.authenticate("Bearer " + token)).isSameAs(first);
  }

  private Map<String, String> badHeaders() {
    Map<String, String> rows = new LinkedHashMap<>();
    String good = good();
    String[] parts = good.split("\\.", -1);
    // The header's form.
    rows.put("empty", "");
    rows.put("the scheme alone", "Bearer");
    rows.put("the scheme and a space", "Bearer ");
    rows.put("another scheme", "Basic " + good);
    rows.put("no scheme", good);
    rows.put("a tab for the space", "Bearer\t" + good);
    rows.put("a space before the scheme", " Bearer " + good);
    rows.put("a space behind", "Bearer " + good + " ");
    rows.put("two tokens", "Bearer " + good + ", Bearer " + good);
    rows.put("a colon", "Bearer: " + good);
    // The compact form.
    rows.put("no dots", "Bearer " + good.replace(".", ""));
    rows.put("two segments", "Bearer " + parts[0] + "." + parts[1]);
    rows.put("an empty signature", "Bearer " + parts[0] + "." + parts[1] + ".");
    rows.put("an empty header", "Bearer ." + parts[1] + "." + parts[2]);
    rows.put("an empty payload", "Bearer " + parts[0] + ".." + parts[2]);
    rows.put("a dot behind", "Bearer " + good + ".");
    rows.put("four segments", "Bearer " + good + "." + parts[2]);
    rows.put("five segments, as encrypted ones", "Bearer " + good + ".a.b");
    rows.put("garbage behind", "Bearer " + good + "AAAA");
    rows.put("padding behind", "Bearer " + good + "==");
    rows.put("base64 that is not for URLs", "Bearer " + parts[0] + "." + parts[1] + ".+/+/");
    rows.put("a line break within", "Bearer " + parts[0] + ".\n" + parts[1] + "." + parts[2]);
    rows.put("unused bits set in the signature", "Bearer " + withUnusedBits(good));
    rows.put("too long", "Bearer " + good + "A".repeat(10_000));
    // The signature.
    rows.put("a changed signature", "Bearer " + flip(good, good.length() - 10));
    rows.put("a changed payload", "Bearer " + flip(good, parts[0].length() + 10));
    rows.put(
        "another payload under the signature",
        "Bearer "
            + parts[0]
            + "."
            + TestKeys.b64(claims().put("tenant_id", 8).encode())
            + "."
            + parts[2]);
    rows.put("a stranger's key", "Bearer " + STRANGER.sign(HEADER, claims().encode()));
    rows.put("the signature of another token", "Bearer " + swapSignature(parts));
    rows.put(
        "an all-zero signature", "Bearer " + parts[0] + "." + parts[1] + "." + "A".repeat(342));
    // The JOSE header.
    rows.put("alg none, unsigned", "Bearer " + unsigned("none"));
    rows.put("alg None, unsigned", "Bearer " + unsigned("None"));
    rows.put("alg none with a signature", header("{\"alg\":\"none\",\"kid\":\"k1\"}"));
    rows.put("HS256 signed with the public key", "Bearer " + hmacWithPublicKey());
    rows.put("alg RS512", header("{\"alg\":\"RS512\",\"kid\":\"k1\"}"));
    rows.put("alg PS256", header("{\"alg\":\"PS256\",\"kid\":\"k1\"}"));
    rows.put("alg rs256", header("{\"alg\":\"rs256\",\"kid\":\"k1\"}"));
    rows.put("alg missing", header("{\"kid\":\"k1\"}"));
    rows.put("alg a number", header("{\"alg\":256,\"kid\":\"k1\"}"));
    rows.put("kid missing", header("{\"alg\":\"RS256\"}"));
    rows.put("kid null", header("{\"alg\":\"RS256\",\"kid\":null}"));
    rows.put("kid a number", header("{\"alg\":\"RS256\",\"kid\":1}"));
    rows.put("kid empty", header("{\"alg\":\"RS256\",\"kid\":\"\"}"));
    rows.put("kid unknown", header("{\"alg\":\"RS256\",\"kid\":\"k2\"}"));
    rows.put("kid a path", header("{\"alg\":\"RS256\",\"kid\":\"../../dev/null\"}"));
    rows.put("kid a query", header("{\"alg\":\"RS256\",\"kid\":\"k1' OR '1'='1\"}"));
    rows.put("kid in another case", header("{\"alg\":\"RS256\",\"kid\":\"K1\"}"));
    rows.put("crit", header("{\"alg\":\"RS256\",\"kid\":\"k1\",\"crit\":[\"exp\"]}"));
    rows.put(
        "an embedded jwk", header("{\"alg\":\"RS256\",\"kid\":\"k1\",\"jwk\":{\"kty\":\"RSA\"}}"));
    rows.put("a jku", header("{\"alg\":\"RS256\",\"kid\":\"k1\",\"jku\":\"https://evil.test/k\"}"));
    rows.put("an x5c", header("{\"alg\":\"RS256\",\"kid\":\"k1\",\"x5c\":[\"MIIB\"]}"));
    rows.put("b64 false", header("{\"alg\":\"RS256\",\"kid\":\"k1\",\"b64\":false}"));
    rows.put("zip", header("{\"alg\":\"RS256\",\"kid\":\"k1\",\"zip\":\"DEF\"}"));
    rows.put("typ of something else", header("{\"alg\":\"RS256\",\"kid\":\"k1\",\"typ\":\"JWE\"}"));
    rows.put("a header that is a list", header("[\"RS256\"]"));
    rows.put("a header that is not JSON", header("RS256"));
    rows.put("a header with trailing JSON", header(HEADER + HEADER));
    // The claims, under a good signature.
    for (String claim :
        List.of("iss", "aud", "sub", "exp", "iat", "tenant", "tenant_id", "roles", "sid", "gen")) {
      rows.put("no " + claim, with(claims -> claims.remove(claim)));
      rows.put(claim + " null", with(claims -> claims.putNull(claim)));
    }
    rows.put("the issuer of another cluster", with(claims -> claims.put("iss", "quorate:other")));
    rows.put("a list as issuer", with(c -> c.put("iss", new JsonArray().add(c.getString("iss")))));
    rows.put("another audience", with(claims -> claims.put("aud", "quorate-refresh")));
    rows.put("a list as audience", with(c -> c.put("aud", new JsonArray().add("quorate"))));
    rows.put("expired", with(claims -> claims.put("exp", clock.seconds())));
    rows.put("exp a string", with(c -> c.put("exp", String.valueOf(clock.seconds() + 900))));
    rows.put("exp a fraction", with(claims -> claims.put("exp", clock.seconds() + 900.5)));
    rows.put("exp true", with(claims -> claims.put("exp", true)));
    rows.put("exp negative", with(claims -> claims.put("exp", -1)));
    rows.put("not valid yet", with(claims -> claims.put("nbf", clock.seconds() + 100)));
    rows.put("nbf a string", with(claims -> claims.put("nbf", "0")));
    rows.put("nbf a list", with(claims -> claims.put("nbf", new JsonArray().add(0))));
    rows.put("made in the future", with(claims -> claims.put("iat", clock.seconds() + 300)));
    rows.put("iat a string", with(claims -> claims.put("iat", "0")));
    rows.put("sub a number", with(claims -> claims.put("sub", 1)));
    rows.put("sub empty", with(claims -> claims.put("sub", "")));
    rows.put("tenant_id a string", with(claims -> claims.put("tenant_id", "7")));
    rows.put("tenant_id 0", with(claims -> claims.put("tenant_id", 0)));
    rows.put("tenant_id negative", with(claims -> claims.put("tenant_id", -7)));
    rows.put("tenant_id a fraction", with(claims -> claims.put("tenant_id", 7.9)));
    rows.put("tenant_id that wraps to 1", with(c -> c.put("tenant_id", 4_294_967_297L)));
    rows.put("tenant system with a tenant's id", with(claims -> claims.put("tenant", "system")));
    rows.put("system's id with a tenant's name", with(claims -> claims.put("tenant_id", 1)));
    rows.put("a staff role in a tenant", with(c -> c.put("roles", new JsonArray().add("admin"))));
    rows.put("a tenant's role in system", with(c -> c.put("tenant", "system").put("tenant_id", 1)));
    rows.put("no name of a role", with(c -> c.put("roles", new JsonArray().add("a b"))));
    rows.put("a role of another case", with(c -> c.put("roles", new JsonArray().add("WRITER"))));
    rows.put("a number for a role", with(c -> c.put("roles", new JsonArray().add(1))));
    rows.put("sid a number", with(claims -> claims.put("sid", 1)));
    rows.put("sid empty", with(claims -> claims.put("sid", "")));
    rows.put("gen 0", with(claims -> claims.put("gen", 0)));
    rows.put("gen a string", with(claims -> claims.put("gen", "3")));
    rows.put("gen that wraps to 3", with(claims -> claims.put("gen", 4_294_967_299L)));
    rows.put("roles a string", with(claims -> claims.put("roles", "writer")));
    rows.put("a payload that is a list", "Bearer " + KEY.sign(HEADER, "[1]"));
    rows.put("a payload that is not JSON", "Bearer " + KEY.sign(HEADER, "hello"));
    rows.put("a payload that is null", "Bearer " + KEY.sign(HEADER, "null"));
    return rows;
  }

  private String with(Consumer<JsonObject> change) {
    JsonObject claims = claims();
    change.accept(claims);
    return "Bearer " + KEY.sign(HEADER, claims.encode());
  }

  private String header(String header) {
    return "Bearer " + KEY.sign(header, claims().encode());
  }

  private String good() {
    return KEY.sign(HEADER, claims().encode());
  }

  private JsonObject claims() {
    return new JsonObject()
        .put("iss", "quorate:" + TestKeys.CLUSTER)
        .put("aud", "quorate")
        .put("sub", "ada")
        .put("tenant", "acme")
        .put("tenant_id", 7)
        .put("roles", new JsonArray().add("writer"))
        .put("sid", "s1")
        .put("gen", 3)
        .put("iat", clock.seconds())
        .put("exp", clock.seconds() + 900);
  }

  private String unsigned(String alg) {
    String header = "{\"alg\":\"" + alg + "\",\"kid\":\"k1\"}";
    return TestKeys.b64(header) + "." + TestKeys.b64(claims().encode()) + ".";
  }

  private String hmacWithPublicKey() {
    try {
      String input =
          TestKeys.b64("{\"alg\":\"HS256\",\"kid\":\"k1\"}")
              + "."
              + TestKeys.b64(claims().encode());
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(KEY.pair().getPublic().getEncoded(), "HmacSHA256"));
      byte[] signature = mac.doFinal(input.getBytes(StandardCharsets.US_ASCII));
      return input + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private String swapSignature(String[] parts) {
    String other = KEY.sign(HEADER, claims().put("sub", "eve").encode());
    return parts[0] + "." + parts[1] + "." + other.substring(other.lastIndexOf('.') + 1);
  }

  private static String flip(String token, int index) {
    char changed = token.charAt(index) == 'A' ? 'B' : 'A';
    return token.substring(0, index) + changed + token.substring(index + 1);
  }

  /** 256 bytes end in a character of which four bits are unused: another spelling of the same. */
  private static String withUnusedBits(String token) {
    String alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    int value = alphabet.indexOf(token.charAt(token.length() - 1));
    return token.substring(0, token.length() - 1) + alphabet.charAt(value | 1);
  }

  private void assertRefused(String header) {
    assertThatThrownBy(() -> authenticator.authenticate(header))
        .isInstanceOfSatisfying(
            QuorateException.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
  }

  private double count(String result) {
    return registry.get("quorate.gateway.tokens").tag("result", result).counter().count();
  }
}
