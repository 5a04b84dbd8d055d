package io.quorate.gateway.etcd.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.proto.tls.ClientCa;
import io.vertx.core.http.HttpConnection;
import io.vertx.grpc.common.GrpcStatus;
import java.security.GeneralSecurityException;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Finds the tenant and the user of a connection's client certificate. The TLS handshake only proves
 * that the client has the certificate's key, since authorities change while connections are open.
 * One per event loop.
 */
final class ClientCertificates {
  private static final int MAX_CACHED = 10_000;

  /** Verifying costs a signature for each authority of that name, so failures are cached too. */
  private static final Duration REJECTED_FOR = Duration.ofSeconds(1);

  private final TenantIndex tenants;
  private final Clock clock;
  private final Cache<X509Certificate, Holder> verified =
      Caffeine.newBuilder().maximumSize(MAX_CACHED).executor(Runnable::run).build();
  private final Cache<X509Certificate, String> rejected =
      Caffeine.newBuilder()
          .maximumSize(MAX_CACHED)
          .expireAfterWrite(REJECTED_FOR)
          .executor(Runnable::run)
          .build();
  private final Map<HttpConnection, Optional<X509Certificate>> presented = new WeakHashMap<>();

  /**
   * Whom a certificate was issued to.
   *
   * @param ca the authority, as the catalog stores it
   * @param validUntilMs when the certificate or its authority expires
   */
  record Holder(int tenantId, String username, ByteString ca, long validUntilMs) {}

  ClientCertificates(TenantIndex tenants, Clock clock) {
    this.tenants = tenants;
    this.clock = clock;
  }

  /** The certificate that a connection's client has presented. */
  Optional<X509Certificate> of(HttpConnection connection) {
    return connection.isSsl()
        ? presented.computeIfAbsent(connection, ClientCertificates::read)
        : Optional.empty();
  }

  private static Optional<X509Certificate> read(HttpConnection connection) {
    try {
      return Optional.of((X509Certificate) connection.sslSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException none) {
      return Optional.empty();
    }
  }

  /**
   * Verifies a certificate.
   *
   * @param firstUse called if this event loop has not seen the certificate before
   * @throws EtcdException with the reason why it does not sign in
   */
  Holder verify(X509Certificate certificate, Consumer<Holder> firstUse) {
    Holder known = verified.getIfPresent(certificate);
    if (known != null && isValid(known)) {
      return known;
    }
    String reason = rejected.getIfPresent(certificate);
    if (reason == null) {
      reason = "no tenant has registered its issuer, " + certificate.getIssuerX500Principal();
      Map<Integer, Holder> holders = new HashMap<>();
      for (TenantIndex.Authority authority : tenants.named(certificate)) {
        try {
          holders.put(authority.tenantId(), holder(certificate, authority));
        } catch (GeneralSecurityException e) {
          // A wrong signature only means that another tenant's authority has the same name.
          reason =
              e.getCause() instanceof SignatureException ? reason : String.valueOf(e.getMessage());
        }
      }
      if (holders.size() == 1) {
        Holder holder = holders.values().iterator().next();
        verified.put(certificate, holder);
        firstUse.accept(holder);
        return holder;
      }
      // Prevents key substitution: an attacker can derive another key that verifies a signature.
      reason = holders.isEmpty() ? reason : "authorities of several tenants verify it";
      rejected.put(certificate, reason);
    }
    throw EtcdException.own(GrpcStatus.UNAUTHENTICATED, "invalid client certificate: " + reason);
  }

  private Holder holder(X509Certificate certificate, TenantIndex.Authority authority)
      throws GeneralSecurityException {
    ClientCa ca = authority.ca();
    ca.verify(certificate, clock.instant());
    long validUntilMs = Math.min(endMs(certificate), endMs(ca.certificate()));
    return new Holder(
        authority.tenantId(), ClientCa.commonName(certificate), ca.der(), validUntilMs);
  }

  private static long endMs(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().toEpochMilli();
  }

  boolean isValid(Holder holder) {
    return clock.millis() <= holder.validUntilMs() && tenants.has(holder.ca(), holder.tenantId());
  }
}
