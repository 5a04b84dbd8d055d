package io.quorate.gateway.etcd.auth;

import io.quorate.gateway.auth.Caller;
import io.quorate.gateway.auth.SlidingTokens;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.TlsProviderChoice;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.grpc.GrpcRequests;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.common.GrpcStatus;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies the callers at the etcd port. A token counts first, as in etcd, and then a client
 * certificate. A request with neither is served only if a tenant is configured for that. One per
 * event loop.
 */
public final class Callers {
  private static final Logger log = LoggerFactory.getLogger(Callers.class);

  private static final String BEARER = "Bearer ";
  private static final String ANONYMOUS = "anonymous";
  private static final Pattern LOOPBACK =
      Pattern.compile("localhost|127(\\.[0-9]{1,3}){3}|\\[?::1]?");

  private final TenantIndex tenants;
  private final TokenVerifier verifier;
  private final CatalogClient catalog;
  private final ClientCertificates certificates;
  private final UserCache users;
  private final SlidingTokens tokens;
  private final Optional<String> anonymousTenant;

  private @Nullable Principal anonymous;

  /**
   * Creates the sign-in of one event loop.
   *
   * @param anonymousTenant the tenant of requests without credentials
   */
  public Callers(
      TenantIndex tenants,
      CatalogClient catalog,
      SlidingTokens tokens,
      GatewayMetrics metrics,
      Optional<String> anonymousTenant,
      Clock clock) {
    this.tenants = tenants;
    this.catalog = catalog;
    this.tokens = tokens;
    this.anonymousTenant = anonymousTenant;

    this.verifier = new TokenVerifier(tenants::view, () -> clock.millis() / 1_000, metrics::token);
    this.certificates = new ClientCertificates(tenants, clock);
    this.users = new UserCache(catalog, tenants, verifier, () -> System.nanoTime() / 1_000_000);
  }

  /**
   * Identifies a request's caller; the result is complete at once unless the catalog must be read.
   */
  public Future<Caller> identify(HttpServerRequest request) {
    try {
      tenants.requireUnexpired();
      String token = request.getHeader("token");
      token = token == null ? request.getHeader(HttpHeaders.AUTHORIZATION) : token;
      if (token != null && !token.isEmpty()) {
        boolean hasScheme = token.regionMatches(true, 0, BEARER, 0, BEARER.length());
        return byToken(
            hasScheme ? token.substring(BEARER.length()).stripLeading() : token, request);
      }
      // A page of any site can make a browser send a request, with its certificate or to loopback.
      if (request.headers().contains(HttpHeaders.ORIGIN)) {
        throw EtcdException.own(
            GrpcStatus.PERMISSION_DENIED, "a request from a browser needs a token");
      }
      Optional<X509Certificate> certificate = certificates.of(request.connection());
      return certificate.isPresent()
          ? byCertificate(certificate.get(), request.connection(), request.remoteAddress())
          : Future.succeededFuture(anonymous(request));
    } catch (QuorateException | EtcdException e) {
      return Future.failedFuture(e);
    }
  }

  /** Identifies the client of a new connection by its certificate; fails without a valid one. */
  public Future<Principal> identify(HttpConnection connection) {
    try {
      X509Certificate certificate =
          certificates.of(connection).orElseThrow(EtcdError.USER_EMPTY::exception);
      return byCertificate(certificate, connection, connection.remoteAddress())
          .map(caller -> whileServed(caller).current());
    } catch (QuorateException | EtcdException e) {
      return Future.failedFuture(e);
    }
  }

  /**
   * The tenant of a user name without one: that of the connection's certificate, or the open one.
   */
  public Optional<String> impliedTenant(HttpServerRequest request) {
    missCertificate(request.connection());
    return certificates
        .of(request.connection())
        .flatMap(
            certificate -> tenants.find(holder(certificate, request.remoteAddress()).tenantId()))
        .map(TenantRecord::getName)
        .or(() -> anonymousTenant);
  }

  public Optional<TenantRecord> tenant(int tenantId) {
    return tenants.find(tenantId);
  }

  /**
   * Makes the caller of an open call lose its access when etcd's API is turned off for its tenant,
   * or the catalog expires.
   */
  public Caller whileServed(Caller caller) {
    return new Caller() {
      @Override
      public Future<?> refresh() {
        return caller.refresh();
      }

      @Override
      public Principal current() {
        tenants.requireUnexpired();
        Principal principal = caller.current();
        if (tenant(principal.tenantId()).filter(EtcdTenants::isServed).isEmpty()) {
          throw ErrorCode.PERMISSION_DENIED.error("etcd's API is off for this tenant");
        }
        return principal;
      }
    };
  }

  /** Whether requests without credentials are served for this tenant. */
  public boolean isOpen(String tenant) {
    return anonymousTenant.filter(tenant::equals).isPresent();
  }

  private Future<Caller> byToken(String token, HttpServerRequest request) {
    return tokens
        .identify(
            token, request.remoteAddress().hostAddress(), () -> verifier.verify(BEARER + token))
        .compose(caller -> caller.refresh().map(caller));
  }

  private Future<Caller> byCertificate(
      X509Certificate certificate, HttpConnection connection, SocketAddress client) {
    ClientCertificates.Holder holder = holder(certificate, client);
    TlsProviderChoice.verifiedCertificate(NettyChannels.of(connection));
    UserCache.User user = users.of(holder.tenantId(), holder.username());
    return user.refresh().map(new ByCertificate(certificates, holder, user));
  }

  private record ByCertificate(
      ClientCertificates certificates, ClientCertificates.Holder holder, UserCache.User user)
      implements Caller {
    @Override
    public Future<?> refresh() {
      return user.refresh();
    }

    @Override
    public Principal current() {
      var _ = user.refresh();
      if (!certificates.isValid(holder)) {
        throw ErrorCode.UNAUTHENTICATED.error("the client certificate is no longer valid");
      }
      return user.current(holder.validFromMs());
    }
  }

  /** Whether a caller of {@link #identify(HttpServerRequest)} has a certificate of a shared CA. */
  public static boolean usesSharedCa(Caller caller) {
    return caller instanceof ByCertificate signedIn && signedIn.holder().binding() != null;
  }

  private ClientCertificates.Holder holder(X509Certificate certificate, SocketAddress client) {
    return certificates.verify(certificate, holder -> audit(holder, certificate, client));
  }

  private void audit(
      ClientCertificates.Holder holder, X509Certificate certificate, SocketAddress client) {
    String tenant = tenants.find(holder.tenantId()).map(TenantRecord::getName).orElse("");
    Actor actor =
        KeyEvents.actor(
            verifier.principal(holder.tenantId(), tenant, holder.username(), List.of()), client);
    AuditEvent event =
        KeyEvents.of(actor, "certificate.use", "user/" + holder.username())
            .setResult("ok")
            .addDetails(KeyEvents.detail("serial", certificate.getSerialNumber().toString(16)))
            .build();
    catalog
        .record(List.of(event))
        .onFailure(failure ->
            log.warn(
                "use of a certificate not written to the audit log tenant={} error={}",
                tenant,
                failure.getMessage()));
  }

  /**
   * A client can show a certificate that it has left out only in a new handshake. Until then, its
   * requests must not reach the anonymous tenant.
   */
  private void missCertificate(HttpConnection connection) {
    if (TlsProviderChoice.missedCertificate(NettyChannels.of(connection))) {
      var _ = connection.shutdown();
      if (anonymousTenant.isPresent()) {
        throw EtcdException.own(
            GrpcStatus.UNAVAILABLE,
            "the handshake may have left out a client certificate; connect again");
      }
    }
  }

  private Caller anonymous(HttpServerRequest request) {
    missCertificate(request.connection());
    String name = anonymousTenant.orElseThrow(EtcdError.USER_EMPTY::exception);
    // A site's name can be made to resolve to loopback, and its pages could then read the
    // responses.
    HostAndPort authority = request.authority();
    if (!GrpcRequests.isCall(request)
        && (authority == null || !LOOPBACK.matcher(authority.host()).matches())) {
      throw EtcdError.USER_EMPTY.exception();
    }
    TenantRecord tenant =
        tenants
            .find(name)
            .filter(found -> found.getShards() > 0)
            .orElseThrow(() ->
                EtcdException.own(
                    GrpcStatus.UNAVAILABLE,
                    "tenant " + name + " of etcd.anonymous_tenant does not exist"));
    Principal known = anonymous;
    Principal owner =
        known != null && known.tenantId() == tenant.getTenantId()
            ? known
            : verifier.principal(tenant.getTenantId(), name, ANONYMOUS, List.of(Role.OWNER.id()));
    anonymous = owner;
    return () -> owner;
  }
}
