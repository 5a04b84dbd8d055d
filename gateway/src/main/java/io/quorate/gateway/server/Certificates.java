package io.quorate.gateway.server;

import io.quorate.gateway.etcd.auth.ClientCaKeys;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.tls.LiveCredentials;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.TrustOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The certificates of a gateway while it runs: one for its clients and one for storage nodes; they
 * may be the same files. Thread-safe.
 */
record Certificates(Optional<LiveCredentials> edge, Optional<LiveCredentials> upstream) {

  /**
   * Reads the files.
   *
   * @throws ConfigException when they can't be used
   */
  static Certificates open(Vertx vertx, GatewayConfig.Tls config) {
    Certificates all =
        new Certificates(
            config.edge().map(files -> LiveCredentials.ofSection(vertx, "tls", files)),
            config
                .upstream()
                .map(files -> LiveCredentials.ofSection(vertx, "upstream_tls", files)));
    all.edge.ifPresent(edge -> all.upstream.ifPresent(edge::rejectWith));
    return all;
  }

  /** Throws a {@link ConfigException} if the files have changed, and would not be loaded. */
  void requireLoadable() {
    upstream.ifPresent(credentials -> credentials.requireLoadable("upstream_tls"));
    edge.ifPresent(credentials -> credentials.requireLoadable("tls"));
  }

  /** Why the files' current content is not in use; empty if it is. */
  String refusal() {
    return all().values().stream()
        .flatMap(credentials -> Stream.ofNullable(credentials.state().refusal()))
        .findFirst()
        .orElse("");
  }

  /** All certificates, by purpose. */
  Map<String, LiveCredentials> all() {
    Map<String, LiveCredentials> all = new LinkedHashMap<>();
    edge.ifPresent(credentials -> all.put("edge", credentials));
    upstream.ifPresent(credentials -> all.put("upstream", credentials));
    return all;
  }

  /** Enables TLS in a server's options before it listens, if a certificate is configured. */
  HttpServerOptions secure(HttpServerOptions options) {
    edge.ifPresent(credentials -> credentials.server(options).setClientAuth(ClientAuth.NONE));
    return options;
  }

  /**
   * As {@link #secure}, for a server that requests client certificates and verifies them itself.
   *
   * @param servesAnonymous whether clients without a certificate are served. BoringSSL can't tell
   *     them from those with an unsupported key, so such a server uses it only during a burst.
   */
  HttpServerOptions secureWithClients(
      HttpServerOptions options, ClientCaKeys authorities, boolean servesAnonymous) {
    edge.ifPresent(credentials ->
        credentials
            .server(
                options,
                () ->
                    (!servesAnonymous || credentials.isInCertificateBurst())
                        && authorities.suitBoringSsl())
            .setClientAuth(ClientAuth.REQUEST)
            .setTrustOptions(TrustOptions.wrap(new AnyClientCertificate())));
    return options;
  }

  /**
   * Invalidates the server's TLS sessions when the certificate is reloaded. Call once it listens.
   */
  void follow(HttpServer server, HttpServerOptions options) {
    edge.ifPresent(credentials -> credentials.follow(server, options));
  }
}
