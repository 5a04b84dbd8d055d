package io.quorate.gateway.etcd.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import io.quorate.gateway.etcd.auth.AuthorityIndex.Authority;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.internal.v1.CaBinding;
import io.quorate.internal.v1.SharedCaRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.SharedCas;
import io.quorate.proto.tls.ClientCa;
import io.vertx.core.http.HttpConnection;
import io.vertx.grpc.common.GrpcStatus;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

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
  private final AuthorityIndex authorities = new AuthorityIndex();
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
   * @param validFromMs when the certificate's validity begins
   * @param validUntilMs when the certificate or its authority expires
   * @param binding null unless the authority is shared
   */
  record Holder(
      int tenantId,
      String username,
      ByteString ca,
      long validFromMs,
      long validUntilMs,
      @Nullable CaBinding binding) {}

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
      // The JDK's parser returns one object for equal certificates, which makes lookups cheap.
      byte[] der = connection.sslSession().getPeerCertificates()[0].getEncoded();
      return Optional.of(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(der)));
    } catch (SSLPeerUnverifiedException none) {
      return Optional.empty();
    } catch (CertificateException e) {
      throw EtcdException.own(
          GrpcStatus.UNAUTHENTICATED, "invalid client certificate: " + e.getMessage());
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
      try {
        Holder holder = identify(certificate);
        verified.put(certificate, holder);
        firstUse.accept(holder);
        return holder;
      } catch (GeneralSecurityException e) {
        reason = String.valueOf(e.getMessage());
        rejected.put(certificate, reason);
      }
    }
    throw EtcdException.own(GrpcStatus.UNAUTHENTICATED, "invalid client certificate: " + reason);
  }

  /**
   * An attacker can derive another key that verifies a given signature. So the signature of a
   * shared CA excludes all tenants' authorities, even if the certificate is then rejected, and a
   * certificate that several tenants verify signs in to none.
   */
  private Holder identify(X509Certificate certificate) throws GeneralSecurityException {
    authorities.update(tenants.view().getTenantsList());
    List<Authority> possible = authorities.possibleIssuers(certificate);
    List<Authority> shared =
        possible.stream()
            .filter(one -> one.shared() != null && one.ca().hasSigned(certificate))
            .toList();
    GeneralSecurityException reason =
        new CertificateException(
            "no tenant has registered its issuer, " + certificate.getIssuerX500Principal());
    Map<Integer, Holder> holders = new HashMap<>();
    for (Authority authority : shared.isEmpty() ? possible : shared) {
      try {
        Holder holder = holder(certificate, authority);
        holders.put(holder.tenantId(), holder);
      } catch (GeneralSecurityException e) {
        // A wrong signature only means that another tenant's authority has the same name.
        reason = e.getCause() instanceof SignatureException ? reason : e;
      }
    }
    if (holders.size() > 1) {
      throw new CertificateException("authorities of several tenants verify it");
    } else if (holders.isEmpty()) {
      throw reason;
    }
    return holders.values().iterator().next();
  }

  private Holder holder(X509Certificate certificate, Authority authority)
      throws GeneralSecurityException {
    ClientCa ca = authority.ca();
    ca.verify(certificate, clock.instant());
    long validFromMs = certificate.getNotBefore().toInstant().toEpochMilli();
    long validUntilMs = Math.min(endMs(certificate), endMs(ca.certificate()));
    String name = ClientCa.commonName(certificate);
    SharedCaRecord shared = authority.shared();
    if (shared == null) {
      return new Holder(
          authority.tenantId(), name, authority.der(), validFromMs, validUntilMs, null);
    }
    CaBinding binding = SharedCas.binding(shared, name);
    int tenantId =
        authorities
            .tenantOf(binding)
            .orElseThrow(() ->
                new CertificateException(
                    "its common name is bound to no tenant; an operator binds it with: quorate etcd shared-ca bind %s %s --tenant TENANT"
                        .formatted(shared.getName(), name)));
    return new Holder(tenantId, name, authority.der(), validFromMs, validUntilMs, binding);
  }

  private static long endMs(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().toEpochMilli();
  }

  /** Whether the certificate is unexpired, and the catalog still leads it to the same tenant. */
  boolean isValid(Holder holder) {
    TenantRecord tenant = tenants.find(holder.tenantId()).orElse(TenantRecord.getDefaultInstance());
    CaBinding binding = holder.binding();
    return clock.millis() <= holder.validUntilMs()
        && (binding == null
            ? tenant.getClientCasList().contains(holder.ca())
            : tenant.getCaBindingsList().contains(binding)
                && tenants
                    .sharedCas()
                    .find(binding)
                    .filter(shared -> shared.getCertificatesList().contains(holder.ca()))
                    .isPresent());
  }
}
