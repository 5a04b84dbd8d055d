package io.quorate.gateway.issuer;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** An OpenID issuer on loopback, with a certificate of its own for {@code localhost}. */
public final class TestIssuer implements AutoCloseable {
  /** Shared by all issuers, because generating an RSA key takes up to a second. */
  private static final KeyPair FIRST_RSA = pair("RSA");

  public final List<String> requests = new CopyOnWriteArrayList<>();

  /** The Authorization headers of the requests that had one. */
  final List<String> authorizations = new CopyOnWriteArrayList<>();

  volatile String answer = "";
  public volatile String claimedUrl;
  volatile String location = "";

  /** Serves the endpoints of single sign-on. */
  public final TestSignOn signOn = new TestSignOn(this);

  private volatile Consumer<JsonArray> change = keys -> {};

  private final HttpServer server;
  private volatile KeyPair rsa = FIRST_RSA;
  private final KeyPair ec = pair("EC");
  private volatile String keyId = "r1";

  public TestIssuer(Vertx vertx) {
    server =
        vertx
            .createHttpServer(
                new HttpServerOptions()
                    .setSsl(true)
                    .setKeyCertOptions(
                        new PemKeyCertOptions()
                            .addCertPath(file("issuer.pem").toString())
                            .addKeyPath(file("issuer-key.pem").toString())))
            .requestHandler(this::handle)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    claimedUrl = url();
  }

  /** A copy of a resource, which may be in a jar. It is deleted when the JVM exits. */
  public static Path file(String name) {
    try (InputStream resource = TestIssuer.class.getResourceAsStream(name)) {
      Path copy = Files.write(Files.createTempFile("issuer", name), resource.readAllBytes());
      copy.toFile().deleteOnExit();
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String host() {
    return "localhost:" + server.actualPort();
  }

  public String url() {
    return "https://" + host() + "/realm";
  }

  /** Of the key set, from now on. */
  void changeKeys(Consumer<JsonArray> newChange) {
    change = newChange;
  }

  /** The old key is gone. */
  public void rotate(String newKeyId) {
    rsa = pair("RSA");
    keyId = newKeyId;
  }

  private void handle(HttpServerRequest request) {
    requests.add(request.path());
    authorizations.addAll(request.headers().getAll("Authorization"));
    if (!location.isEmpty()) {
      request.response().setStatusCode(302).putHeader("Location", location).end();
    } else if (!answer.isEmpty()) {
      request.response().end(answer);
    } else if (request.path().matches("(/realm)?/\\.well-known/openid-configuration")) {
      request
          .response()
          .end(
              signOn
                  .configuration()
                  .put("issuer", claimedUrl)
                  .put("jwks_uri", "https://" + host() + "/keys")
                  .encode());
    } else if (request.path().startsWith("/oauth/")) {
      request.body().onSuccess(body -> signOn.handle(request, body.toString()));
    } else if (!request.getHeader("Accept").contains("application/jwk-set+json")) {
      // As a Kubernetes API server does.
      request.response().setStatusCode(406).end();
    } else {
      JsonObject keys = keys();
      change.accept(keys.getJsonArray("keys"));
      request.response().end(keys.encode());
    }
  }

  private JsonObject keys() {
    RSAPublicKey r = (RSAPublicKey) rsa.getPublic();
    ECPublicKey e = (ECPublicKey) ec.getPublic();
    return new JsonObject()
        .put(
            "keys",
            new JsonArray()
                .add(
                    new JsonObject()
                        .put("kty", "RSA")
                        .put("kid", keyId)
                        .put("use", "sig")
                        .put("x5t", "ignored")
                        .put("n", number(r.getModulus(), 256))
                        .put("e", number(r.getPublicExponent(), 3)))
                .add(
                    new JsonObject()
                        .put("kty", "EC")
                        .put("kid", "e1")
                        .put("crv", "P-256")
                        .put("x", number(e.getW().getAffineX(), 32))
                        .put("y", number(e.getW().getAffineY(), 32)))
                .add(new JsonObject().put("kty", "oct").put("kid", "s1").put("k", "c2VjcmV0")));
  }

  public String token(JsonObject claims) {
    return sign("RS256", keyId, claims);
  }

  String sign(String algorithm, String kid, JsonObject claims) {
    return sign(new JsonObject().put("alg", algorithm).put("kid", kid), claims);
  }

  String sign(JsonObject header, JsonObject claims) {
    String input = b64(header.encode()) + "." + b64(claims.encode());
    boolean isEc = "ES256".equals(header.getString("alg"));
    try {
      Signature signature =
          Signature.getInstance(isEc ? "SHA256withECDSAinP1363Format" : "SHA256withRSA");
      signature.initSign((isEc ? ec : rsa).getPrivate());
      signature.update(input.getBytes(StandardCharsets.US_ASCII));
      return input + "." + b64(signature.sign());
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static KeyPair pair(String kind) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(kind);
      if (kind.equals("EC")) {
        generator.initialize(new ECGenParameterSpec("secp256r1"));
      } else {
        generator.initialize(2048);
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static String number(BigInteger value, int length) {
    byte[] bytes = value.toByteArray();
    byte[] fixed = new byte[length];
    int from = Math.max(0, bytes.length - length);
    System.arraycopy(bytes, from, fixed, length - (bytes.length - from), bytes.length - from);
    return b64(length == 3 ? Arrays.copyOf(fixed, 3) : fixed);
  }

  private static String b64(String text) {
    return b64(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String b64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  public void close() {
    server.close().toCompletionStage().toCompletableFuture().join();
  }
}
