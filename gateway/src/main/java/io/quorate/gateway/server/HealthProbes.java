package io.quorate.gateway.server;

import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.routing.CatalogWatcher;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.machine.MachineProofs;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.tls.RejectedServers.Rejection;
import io.quorate.runtime.link.LinkMonitor;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Liveness and readiness probes. {@code /livez}: the process runs. {@code /readyz}: it has a
 * catalog to route by, has reached the catalog leader, which sign-in needs, and is not shutting
 * down. Thread-safe.
 *
 * <p>Storage nodes that go down later don't make a gateway unready: all gateways would be at once,
 * and a load balancer would then hide the responses that say what is wrong. {@code ?verbose} shows
 * it. The exceptions are a catalog that is older than the operator allows, a takeover, the removal
 * of the gateway's machine, and nodes that belong to another cluster.
 */
final class HealthProbes {
  private final CatalogWatcher catalog;
  private final LinkMonitor links;
  private final Certificates certificates;
  private final AtomicInteger loopsWithoutSignIn;
  private volatile boolean catalogReplies;
  private volatile boolean leaving;

  /**
   * @param eventLoops each has connections of its own, and reports {@link #signInWorks} once
   */
  HealthProbes(
      CatalogWatcher catalog, LinkMonitor links, Certificates certificates, int eventLoops) {
    this.loopsWithoutSignIn = new AtomicInteger(eventLoops);
    this.certificates = certificates;
    this.catalog = catalog;
    this.links = links;
  }

  /** Fails readiness from now on, so that load balancers stop sending traffic. */
  void leave() {
    leaving = true;
  }

  boolean isLeaving() {
    return leaving;
  }

  /** One more event loop has reached the leader of the catalog. */
  void signInWorks() {
    loopsWithoutSignIn.decrementAndGet();
  }

  /** Records whether the catalog leader replied to the last check. */
  void catalogReplies(boolean replies) {
    catalogReplies = replies;
  }

  boolean ready() {
    return catalog.loaded()
        && !catalog.expired()
        && Takeovers.active(catalog.current()).isEmpty()
        && catalog.orphaned().isEmpty()
        && loopsWithoutSignIn.get() == 0
        && !leaving;
  }

  /** Why new TLS files are not in use; empty if there are none. */
  String certificateRefusal() {
    return certificates.refusal();
  }

  boolean handles(String path) {
    return path.equals("/livez") || path.equals("/readyz");
  }

  /**
   * Serves a GET or HEAD of one of the two paths.
   *
   * @param showsAddresses false on the clients' port, where anyone can read the response
   */
  void handle(HttpServerRequest request, boolean showsAddresses) {
    String path = request.path();
    RawQuery query = RawQuery.parse(request.uri(), Set.of("verbose"));
    boolean ready = path.equals("/livez") || ready();
    StringBuilder text = new StringBuilder();
    boolean isVerbose = query.bytes("verbose") != null && path.equals("/readyz");
    if (isVerbose) {
      line(text, "catalog", catalog.loaded());
      line(text, "catalog_stream", catalog.streaming());
      line(text, "catalog_age", !catalog.stale());
      line(text, "sign_in", loopsWithoutSignIn.get() == 0 && catalogReplies);
      line(text, "serving", !leaving);
      if (certificates
          .upstream()
          .map(LiveCredentials::certificate)
          .filter(MachineProofs::isIn)
          .isPresent()) {
        line(text, "machine_key", true);
      }
      if (showsAddresses) {
        links
            .problems()
            .forEach(problem -> text.append("[-] links failed: ").append(problem).append('\n'));
      }
      // Reports rejected replacement files; the certificates in use are unaffected.
      certificates
          .all()
          .forEach((use, credentials) ->
              line(text, use + "_certificate", credentials.state().refusal() == null));
      if (showsAddresses && !certificateRefusal().isEmpty()) {
        text.append("[-] new TLS files failed: ").append(certificateRefusal()).append('\n');
      }
    }
    if (isVerbose || !ready) {
      if (catalog.loaded() && Takeovers.active(catalog.current()).isPresent()) {
        text.append("[-] takeover failed: a rebuilt cluster has replaced this one\n");
      }
      catalog
          .orphaned()
          .ifPresent(why -> text.append("[-] cluster failed: ").append(why).append('\n'));
      if (showsAddresses) {
        catalog
            .refusals()
            .forEach(why -> text.append("[-] node failed: ").append(why).append('\n'));
      }
      certificates.upstream().stream()
          .flatMap(credentials -> credentials.rejectedServers().stream())
          .map(rejection -> showsAddresses ? rejection.detail() : summary(rejection))
          .distinct()
          .forEach(reason -> text.append("[-] upstream_tls failed: ").append(reason).append('\n'));
    }
    text.append(ready ? "ok\n" : "not ready\n");
    request
        .response()
        .setStatusCode(ready ? 200 : 503)
        .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; charset=utf-8")
        .putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
    if (!ready) {
      request.response().putHeader(HttpHeaders.RETRY_AFTER, "1");
    }
    if (HttpMethod.HEAD.equals(request.method())) {
      request.response().end();
    } else {
      request.response().end(text.toString());
    }
  }

  private static String summary(Rejection rejection) {
    return "a storage node's certificate "
        + (rejection.isNameMismatch() ? "does not match its host name" : "is not trusted")
        + "; the gateway's log has the details";
  }

  private static void line(StringBuilder text, String check, boolean good) {
    text.append(good ? "[+] " : "[-] ").append(check).append(good ? " ok\n" : " failed\n");
  }
}
