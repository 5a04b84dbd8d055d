package io.quorate.proto.tls;

import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.config.ConfigException;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TCPSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process's certificate and trusted CAs, reloaded from their files for rotation. Certificates
 * last weeks and processes months, so the files are checked every second. All servers and clients
 * configured with this use new content from their next handshake on. Open connections are kept.
 *
 * <p>Files are replaced one at a time, and a half-written key must not break handshakes. So new
 * content is used only once two consecutive checks have read the same, and only if it is valid.
 * Otherwise the old content stays in use, and {@link #state} says why. A server also keeps it if
 * the new one would {@linkplain ServerStanding lock the server out}.
 *
 * <p>Thread-safe; files are read on worker threads.
 */
public final class LiveCredentials {
  private static final Logger log = LoggerFactory.getLogger(LiveCredentials.class);

  private static final long LOOK_MS = 1_000;
  private static final Duration RETRY = Duration.ofSeconds(10);
  private static final long HANDSHAKE_SECONDS = 10;

  private static final Set<String> PROTOCOLS = new LinkedHashSet<>(List.of("TLSv1.3", "TLSv1.2"));

  /** With forward secrecy and authenticated encryption, which HTTP/2 demands of TLS 1.2. */
  private static final List<String> CIPHERS =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  /**
   * The validity period of the certificate that expires first, of the chain in use and its
   * authority, and the last reload error.
   *
   * @param authority that certificate's subject; null if it is the process's own
   * @param refusal why the files' current content was rejected; null if it was not
   */
  public record State(
      Instant issuedAt, Instant expiresAt, @Nullable String refusal, @Nullable String authority) {
    /** Creates the state of a certificate that expires before its authorities. */
    public State(Instant issuedAt, Instant expiresAt, @Nullable String refusal) {
      this(issuedAt, expiresAt, refusal, null);
    }

    /** The expiry for a message, with the authority that causes it. */
    public String expiry() {
      return expiresAt
          + (authority == null ? "" : ", when the authority " + authority + " expires");
    }

    /** Whether rotation is overdue: less than a fifth of the certificate's lifetime is left. */
    public boolean endsSoon(Instant now) {
      long lifetime = expiresAt.getEpochSecond() - issuedAt.getEpochSecond();
      return expiresAt.getEpochSecond() - now.getEpochSecond() < lifetime / 5;
    }
  }

  private final Vertx vertx;
  private final TlsFiles files;
  private final LiveKeyManager keys;
  private final boolean asksForCertificates;
  private final Map<HttpServer, ServerSSLOptions> servers = new ConcurrentHashMap<>();
  private final RejectedServers rejectedServers = new RejectedServers();
  private volatile Optional<X509ExtendedTrustManager> authorities;
  private final TlsProviderChoice providers = new TlsProviderChoice();
  private volatile State state;
  private volatile X509Certificate certificate;
  private volatile boolean hasBoringSsl;
  private volatile boolean chainSuits;
  private volatile boolean authoritiesSuit;

  // Guarded by this.
  private PemContents inUse;
  private PemContents seen;

  /** Of the credentials in use; null in a client. */
  private @Nullable ServerStanding standing;

  private @Nullable LiveCredentials sameFiles;

  /** When to try to load {@link #seen}; later once it was rejected. */
  private Instant loadAt = Instant.MAX;

  private LiveCredentials(Vertx vertx, TlsFiles files, boolean isServer) {
    PemContents contents = PemContents.read(files);
    Credentials credentials = Credentials.of(vertx, files, contents, Instant.now());
    if (isServer) {
      credentials = credentials.ofServer(files);
      this.standing = ServerStanding.of(credentials, Instant.now());
    }
    this.vertx = vertx;
    this.files = files;
    this.keys = new LiveKeyManager(credentials.keys());
    this.authorities = credentials.trust();
    this.asksForCertificates = authorities.isPresent();
    this.inUse = contents;
    this.seen = contents;
    this.state = stateOf(credentials);
    this.certificate = credentials.certificate();
    this.chainSuits = credentials.chainSuitsBoringSsl();
    this.authoritiesSuit = credentials.authoritiesSuitBoringSsl();
  }

  /**
   * As {@link #open}, for the files that a section of a server's configuration names. Its
   * connections use BoringSSL where they can.
   *
   * @throws ConfigException if they are unreadable or invalid
   */
  public static LiveCredentials ofSection(Vertx vertx, String section, TlsFiles files) {
    try {
      LiveCredentials live = readAsServer(vertx, files).watched();
      live.hasBoringSsl = TlsProviderChoice.loadBoringSsl();
      return live;
    } catch (TlsFileException e) {
      throw ConfigException.unavailable(section + ": " + e.getMessage(), e);
    }
  }

  /**
   * Loads the files, and checks them for changes until Vert.x closes. Blocks.
   *
   * @throws TlsFileException if they are unreadable or invalid
   */
  public static LiveCredentials open(Vertx vertx, TlsFiles files) {
    return read(vertx, files).watched();
  }

  private LiveCredentials watched() {
    vertx.setPeriodic(
        LOOK_MS,
        timer ->
            vertx
                .executeBlocking(() -> look(Instant.now()), false)
                .onFailure(e -> log.error("looking at {} failed", files, e)));
    return this;
  }

  /** Loads the files once, without periodic checks. */
  static LiveCredentials read(Vertx vertx, TlsFiles files) {
    return new LiveCredentials(vertx, files, false);
  }

  static LiveCredentials readAsServer(Vertx vertx, TlsFiles files) {
    return new LiveCredentials(vertx, files, true);
  }

  /**
   * If other credentials have the same certificate's file, these reject what those reject. A
   * gateway's port for clients has no authorities with which it could check a certificate.
   */
  public synchronized void rejectWith(LiveCredentials other) {
    if (other.files.certificate().equals(files.certificate())) {
      sameFiles = other;
    }
  }

  /**
   * Checks the files' current content, for a reload of the configuration. Blocks.
   *
   * @throws ConfigException if it would not be loaded
   */
  public void requireLoadable(String section) {
    try {
      checkFiles(Instant.now());
    } catch (TlsFileException e) {
      throw new ConfigException(section + ": " + e.getMessage(), e);
    }
  }

  private synchronized void checkFiles(Instant now) {
    PemContents contents = PemContents.read(files);
    if (!contents.equals(inUse)) {
      Credentials credentials = parse(contents, now);
      if (!now.isBefore(validFrom(credentials))) {
        requireStanding(credentials, now);
      }
    }
  }

  private Credentials parse(PemContents contents, Instant now) {
    Credentials credentials = Credentials.of(vertx, files, contents, now);
    return standing == null ? credentials : credentials.ofServer(files);
  }

  private void requireStanding(Credentials next, Instant now) {
    if (standing != null) {
      standing.requireKeptBy(ServerStanding.of(next, now), files);
    }
    if (sameFiles != null) {
      sameFiles.checkFiles(now);
    }
  }

  private static Instant validFrom(Credentials credentials) {
    return Collections.max(
        List.of(
            stateOf(credentials).issuedAt(), credentials.certificate().getNotBefore().toInstant()));
  }

  /** The process's own certificate, as its next handshake shows it. */
  public X509Certificate certificate() {
    return certificate;
  }

  /** The SHA-256 of the files in use, in hexadecimal: the certificate's, then the authorities'. */
  public synchronized List<String> digests() {
    return Stream.of(inUse.certificate(), inUse.ca())
        .map(content -> HexFormat.of().formatHex(Sha256.of(content.getBytes())))
        .toList();
  }

  /** Whether a handshake would now accept a client's chain. */
  public boolean trusts(X509Certificate[] chain) {
    try {
      authorities.orElseThrow().checkClientTrusted(chain, "UNKNOWN");
      return true;
    } catch (CertificateException | IllegalArgumentException untrustedOrEmpty) {
      return false;
    }
  }

  public State state() {
    return state;
  }

  /** The server certificates that clients with these credentials have rejected recently. */
  public List<RejectedServers.Rejection> rejectedServers() {
    return rejectedServers.recent();
  }

  /** Configures a client for TLS with these credentials and hostname verification. */
  public HttpClientOptions client(HttpClientOptions options) {
    common(options, () -> authoritiesSuit);
    return options.setVerifyHost(true);
  }

  /**
   * Configures a server for TLS with these credentials. With a CA, it requires client certificates.
   */
  public HttpServerOptions server(HttpServerOptions options) {
    return server(options, () -> authoritiesSuit);
  }

  /**
   * As {@link #server(HttpServerOptions)}, for clients that other authorities have certified.
   *
   * @param clientCasSuit whether all of these {@link TlsProviderChoice#suitsBoringSsl suit
   *     BoringSSL}
   */
  public HttpServerOptions server(HttpServerOptions options, BooleanSupplier clientCasSuit) {
    common(options, clientCasSuit);
    return options.setClientAuth(asksForCertificates ? ClientAuth.REQUIRED : ClientAuth.NONE);
  }

  /** Whether many clients are connecting with certificates that BoringSSL supports. */
  public boolean isInCertificateBurst() {
    return providers.isInBurst();
  }

  private void common(TCPSSLOptions options, BooleanSupplier peerCasSuit) {
    if (hasBoringSsl) {
      options.setSslEngineOptions(
          TlsContexts.options(providers, () -> chainSuits && peerCasSuit.getAsBoolean()));
    }
    options
        .setSsl(true)
        .setUseAlpn(true)
        .setKeyCertOptions(KeyCertOptions.wrap(keys))
        .setEnabledSecureTransportProtocols(PROTOCOLS)
        .setSslHandshakeTimeout(HANDSHAKE_SECONDS);
    if (asksForCertificates) {
      options.setTrustOptions(
          TrustOptions.wrap(
              new LiveTrustManager(() -> authorities.orElseThrow(), rejectedServers)));
    }
    CIPHERS.forEach(options::addEnabledCipherSuite);
  }

  /**
   * Invalidates the server's TLS sessions whenever the credentials are reloaded. A resumed session
   * presents no certificate, so it would still be accepted after its CA is no longer trusted.
   *
   * @param options the options that the server was created with
   */
  public void follow(HttpServer server, HttpServerOptions options) {
    servers.put(server, options.getSslOptions());
  }

  /** Checks the files once; true if new credentials were installed. */
  synchronized boolean look(Instant now) {
    PemContents contents = PemContents.read(files);
    if (contents.equals(inUse)) {
      seen = contents;
      state = new State(state.issuedAt(), state.expiresAt(), null, state.authority());
      return false;
    }
    if (!contents.equals(seen)) {
      seen = contents;
      loadAt = Instant.MIN;
      return false;
    }
    return !now.isBefore(loadAt) && replace(contents, now);
  }

  private boolean replace(PemContents next, Instant now) {
    Credentials credentials;
    try {
      credentials = parse(next, now);
      Instant validFrom = validFrom(credentials);
      if (now.isBefore(validFrom)) {
        reject(
            files.certificate()
                + " is not valid before "
                + validFrom
                + "; it will be loaded at that time",
            validFrom);
        return false;
      }
      requireStanding(credentials, now);
    } catch (TlsFileException e) {
      // The verdict can change with the time, and with the files of the other credentials.
      reject(String.valueOf(e.getMessage()), now.plus(RETRY));
      return false;
    }
    if (standing != null) {
      standing = ServerStanding.of(credentials, now);
    }
    keys.replace(credentials.keys());
    chainSuits = credentials.chainSuitsBoringSsl();
    authoritiesSuit = credentials.authoritiesSuitBoringSsl();
    authorities = credentials.trust();
    inUse = next;
    state = stateOf(credentials);
    certificate = credentials.certificate();
    servers.forEach((server, options) ->
        server
            .updateSSLOptions(options, true)
            .onFailure(e -> log.error("a server's TLS sessions did not end", e)));
    log.info("a new certificate is in use until {}", state.expiry());
    return true;
  }

  private void reject(String reason, Instant retryAt) {
    if (!reason.equals(state.refusal())) {
      log.error("the old certificate stays in use until {}: {}", state.expiresAt(), reason);
    }
    state = new State(state.issuedAt(), state.expiresAt(), reason, state.authority());
    loadAt = retryAt;
  }

  private static State stateOf(Credentials credentials) {
    X509Certificate first = credentials.firstToExpire();
    return new State(
        first.getNotBefore().toInstant(),
        first.getNotAfter().toInstant(),
        null,
        first.equals(credentials.certificate()) ? null : first.getSubjectX500Principal().getName());
  }
}
