package io.quorate.system.acceptance.access;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeys;
import io.quorate.storage.node.TestCluster;
import io.quorate.system.acceptance.access.TwoTenants.Tenant;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Creates valid and invalid access tokens with the cluster's signing key. Each invalid token has
 * exactly one defect, so it exercises exactly one check.
 */
final class TokenForge {
  private static final Base64.Encoder URL = Base64.getUrlEncoder().withoutPadding();
  private static final String BASE64_URL =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

  private final String clusterId;
  private final SigningKeyRecord key;
  private final PrivateKey signer;
  private final KeyPair strangers;
  private final String endedSession;

  /**
   * For one cluster.
   *
   * @param endedSession the id of a session that was ended
   */
  TokenForge(CatalogView catalog, String endedSession) {
    this.endedSession = endedSession;
    clusterId = catalog.getCluster().getClusterId();
    key = catalog.getSigningKeys(0);
    try {
      signer =
          KeyFactory.getInstance("RSA")
              .generatePrivate(
                  new PKCS8EncodedKeySpec(
                      MasterKeys.parse(TestCluster.MASTER_KEY)
                          .open(
                              CatalogKeys.signingKey(key.getKeyId()),
                              key.getSealedPrivateKey().toByteArray())));
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      strangers = generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** An Authorization header that is accepted. */
  String good(Tenant tenant, String... roles) {
    return "Bearer " + signed(header(), claims(tenant, roles));
  }

  /** Good in all else. */
  String ofEndedSession() {
    return claimed(claims -> claims.put("sid", endedSession));
  }

  private JsonObject header() {
    return new JsonObject().put("typ", "JWT").put("alg", "RS256").put("kid", key.getKeyId());
  }

  private JsonObject claims(Tenant tenant, String... roles) {
    long now = System.currentTimeMillis() / 1_000;
    return new JsonObject()
        .put("sub", "alice")
        .put("tenant", tenant.name())
        .put("tenant_id", tenant.id())
        .put("roles", new JsonArray(List.of(roles)))
        .put("sid", UUID.randomUUID().toString()) // since one of them logs out
        .put("gen", 1)
        .put("iss", "quorate:" + clusterId)
        .put("aud", "quorate")
        .put("iat", now)
        .put("exp", now + 900);
  }

  /** Authorization headers by what is wrong with them; all claim to be an owner. */
  Map<String, String> bad() {
    Map<String, String> bad = new LinkedHashMap<>();
    headers(bad);
    claims(bad);
    signatures(bad);
    forms(bad);
    return bad;
  }

  private void claims(Map<String, String> bad) {
    long now = System.currentTimeMillis() / 1_000;
    for (String claim :
        List.of("iss", "aud", "sub", "exp", "iat", "tenant", "tenant_id", "roles", "sid", "gen")) {
      bad.put("without " + claim, claimed(claims -> claims.remove(claim)));
    }
    bad.put("revoked", ofEndedSession());
    bad.put("expired", claimed(claims -> claims.put("exp", now - 1)));
    bad.put("exp a string", claimed(claims -> claims.put("exp", Long.toString(now + 900))));
    bad.put("exp a fraction", claimed(claims -> claims.put("exp", now + 900.5)));
    bad.put("not yet valid", claimed(claims -> claims.put("nbf", now + 300)));
    bad.put("issued in the future", claimed(claims -> claims.put("iat", now + 300)));
    bad.put("of another cluster", claimed(claims -> claims.put("iss", "quorate:other")));
    bad.put("issuer with a suffix", claimed(c -> c.put("iss", "quorate:" + clusterId + "/")));
    bad.put("for another audience", claimed(claims -> claims.put("aud", "somebody")));
    bad.put("a refresh token", claimed(claims -> claims.put("aud", "quorate-refresh")));
    bad.put("for several", claimed(c -> c.put("aud", new JsonArray().add("quorate").add("x"))));
    bad.put("tenant id a string", claimed(claims -> claims.put("tenant_id", "2")));
    bad.put("tenant id that wraps", claimed(claims -> claims.put("tenant_id", (1L << 32) + 2)));
    bad.put("tenant id a fraction", claimed(claims -> claims.put("tenant_id", 2.5)));
    bad.put("tenant id 0", claimed(claims -> claims.put("tenant_id", 0)));
    bad.put("id of staff, name of a tenant", claimed(claims -> claims.put("tenant_id", 1)));
    bad.put("name of staff, id of a tenant", claimed(claims -> claims.put("tenant", "system")));
    bad.put("staff role in a tenant", claimed(c -> c.put("roles", new JsonArray().add("admin"))));
    bad.put("roles a string", claimed(claims -> claims.put("roles", "owner")));
    String twice = claims(TwoTenants.DEFAULT, "owner").encode();
    bad.put(
        "a claim twice",
        "Bearer " + signed(header().encode(), twice.replace("{", "{\"tenant_id\":3,")));
  }

  private void headers(Map<String, String> bad) {
    bad.put("alg RS512", headed(header -> header.put("alg", "RS512")));
    bad.put("alg in lower case", headed(header -> header.put("alg", "rs256")));
    bad.put("without alg", headed(header -> header.remove("alg")));
    bad.put("without kid", headed(header -> header.remove("kid")));
    bad.put("kid null", headed(header -> header.putNull("kid")));
    bad.put("kid of nobody", headed(header -> header.put("kid", "k-none")));
    bad.put("kid a path", headed(header -> header.put("kid", "../../../../dev/null")));
    bad.put("kid a URL", headed(header -> header.put("kid", "http://127.0.0.1:1/key")));
    bad.put("kid a query", headed(header -> header.put("kid", key.getKeyId() + "' OR '1'='1")));
    bad.put("crit", headed(header -> header.put("crit", new JsonArray().add("exp"))));
    bad.put("b64", headed(header -> header.put("b64", false)));
    bad.put("x5c", headed(header -> header.put("x5c", new JsonArray().add("MIIB"))));
    bad.put("jku", headed(header -> header.put("jku", "https://evil.test/keys")));
    String twice = header().encode().replace("{", "{\"alg\":\"none\",");
    String claims = claims(TwoTenants.DEFAULT, "owner").encode();
    bad.put("alg twice", "Bearer " + signed(twice, claims));
  }

  private void signatures(Map<String, String> bad) {
    String claims = encode(claims(TwoTenants.DEFAULT, "owner").encode());
    String none = encode(header().put("alg", "none").encode()) + "." + claims;
    bad.put("alg none", "Bearer " + none + ".");
    bad.put("alg none without the last dot", "Bearer " + none);
    bad.put("unsigned", "Bearer " + encode(header().encode()) + "." + claims + ".");
    String symmetric = encode(header().put("alg", "HS256").encode()) + "." + claims;
    byte[] der = key.getPublicKey().toByteArray();
    String pem =
        "-----BEGIN PUBLIC KEY-----\n"
            + Base64.getEncoder().encodeToString(der)
            + "\n-----END PUBLIC KEY-----\n";
    bad.put("HS256 with the public key", "Bearer " + symmetric + "." + mac(symmetric, der));
    bad.put(
        "HS256 with it as PEM",
        "Bearer " + symmetric + "." + mac(symmetric, pem.getBytes(StandardCharsets.US_ASCII)));
    bad.put(
        "by another's key",
        "Bearer " + sign(encode(header().encode()) + "." + claims, strangers.getPrivate()));
    JsonObject jwk =
        new JsonObject()
            .put("kty", "RSA")
            .put("n", URL.encodeToString(strangers.getPublic().getEncoded()))
            .put("e", "AQAB");
    bad.put(
        "by the key that it brings along",
        "Bearer "
            + sign(
                encode(header().put("jwk", jwk).encode()) + "." + claims, strangers.getPrivate()));
  }

  private void forms(Map<String, String> bad) {
    String token = signed(header(), claims(TwoTenants.DEFAULT, "reader"));
    String[] parts = token.split("\\.", -1);
    String owner = encode(claims(TwoTenants.DEFAULT, "owner").encode());
    bad.put("tampered claims", "Bearer " + parts[0] + "." + owner + "." + parts[2]);
    bad.put("tampered signature", "Bearer " + parts[0] + "." + parts[1] + "." + flip(parts[2]));
    bad.put("a dot more", "Bearer " + token + ".");
    bad.put("padding", "Bearer " + token + "==");
    bad.put("unused bits", "Bearer " + withUnusedBits(token));
    bad.put("a part more", "Bearer " + token + "." + parts[2]);
    bad.put("two tokens", "Bearer " + token + " " + token);
    bad.put("a scheme of another kind", "Basic " + token);
    bad.put("no scheme", token);
    bad.put("no token", "Bearer");
    bad.put("too long", "Bearer " + token + "A".repeat(4_096));
  }

  private String claimed(Consumer<JsonObject> change) {
    JsonObject claims = claims(TwoTenants.DEFAULT, "owner");
    change.accept(claims);
    return "Bearer " + signed(header(), claims);
  }

  private String headed(Consumer<JsonObject> change) {
    JsonObject header = header();
    change.accept(header);
    return "Bearer " + signed(header, claims(TwoTenants.DEFAULT, "owner"));
  }

  private String signed(JsonObject header, JsonObject claims) {
    return signed(header.encode(), claims.encode());
  }

  private String signed(String header, String claims) {
    return sign(encode(header) + "." + encode(claims), signer);
  }

  private static String sign(String input, PrivateKey signer) {
    try {
      Signature signature = Signature.getInstance("SHA256withRSA");
      signature.initSign(signer);
      signature.update(input.getBytes(StandardCharsets.US_ASCII));
      return input + "." + URL.encodeToString(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String mac(String input, byte[] secret) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret, "HmacSHA256"));
      return URL.encodeToString(mac.doFinal(input.getBytes(StandardCharsets.US_ASCII)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String encode(String json) {
    return URL.encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }

  private static String flip(String text) {
    return (text.charAt(0) == 'A' ? 'B' : 'A') + text.substring(1);
  }

  /** A signature's last character has bits that stand for nothing. */
  private static String withUnusedBits(String token) {
    int last = BASE64_URL.indexOf(token.charAt(token.length() - 1));
    return token.substring(0, token.length() - 1) + BASE64_URL.charAt(last | 1);
  }
}
