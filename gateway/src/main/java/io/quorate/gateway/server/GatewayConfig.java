package io.quorate.gateway.server;

import io.quorate.gateway.auth.AuthConfig;
import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.etcd.EtcdConfig;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.gateway.trace.Collector;
import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.runtime.settings.Reloadable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A gateway's configuration.
 *
 * @param clusterName for display only; the catalog's cluster id is what is checked
 * @param listen where clients are served; port 0 picks one
 * @param metricsListen where metrics and health are served to the operators' network
 * @param maxCatalogAgeMs above which clients are rejected
 * @param seeds storage nodes from which the catalog is first loaded; it lists the others
 * @param tls which ports and connections speak TLS
 * @param directAccess whether clients may fetch their routes and call storage nodes directly
 * @param settings the effective settings by key, for display
 * @param telemetry slow request logging and tracing
 * @param etcd empty if etcd's API is off
 */
public record GatewayConfig(
    String clusterName,
    HostPort listen,
    HostPort metricsListen,
    long maxCatalogAgeMs,
    List<NodeSource> seeds,
    Tls tls,
    UpstreamOptions upstream,
    Limits limits,
    AuthConfig auth,
    boolean directAccess,
    Map<String, String> settings,
    Telemetry telemetry,
    Optional<EtcdConfig> etcd)
    implements Reloadable<GatewayConfig> {

  @Override
  public GatewayConfig reloadedFrom(GatewayConfig next, Map<String, String> shown) {
    return new GatewayConfig(
        clusterName,
        listen,
        metricsListen,
        maxCatalogAgeMs,
        seeds,
        tls,
        upstream,
        limits.reloadedFrom(next.limits),
        auth.withProxies(next.auth.proxies()),
        directAccess,
        shown,
        new Telemetry(next.telemetry.slowMs, telemetry.collector, telemetry.tracePercent),
        etcd);
  }

  /**
   * Settings of the slow request log and of tracing.
   *
   * @param slowMs batches that take at least this long are logged; 0 disables the log
   * @param collector receives the spans; without it, tracing is off
   * @param tracePercent of requests that are traced
   */
  public record Telemetry(int slowMs, Optional<Collector> collector, int tracePercent) {
    public static final Telemetry NONE = new Telemetry(0, Optional.empty(), 0);
  }

  /**
   * Certificates, and where they are used.
   *
   * @param edge presented to clients; without it they are served over plain HTTP
   * @param metrics whether the metrics port presents that certificate too
   * @param upstream presented to storage nodes, with the CA that verifies theirs
   */
  public record Tls(Optional<TlsFiles> edge, boolean metrics, Optional<TlsFiles> upstream) {
    public static final Tls NONE = new Tls(Optional.empty(), false, Optional.empty());
  }

  /**
   * Timeouts and limits for client requests.
   *
   * @param requestTimeoutMs timeout of a request to storage nodes
   * @param prefixDeleteTimeoutMs timeout of a whole deletion by prefix
   * @param bodyTimeoutMs within which a request's body must have arrived
   * @param idleTimeoutMs after which a connection without traffic is closed
   * @param maxConnections of clients, over all event loops
   * @param bufferedBytes buffer budget per event loop for request bodies, and as much for responses
   * @param eventLoops threads that serve requests
   * @param shutdownWaitMs delay between failing readiness and closing the listener
   * @param tenantRates default rate limits of a tenant, over all gateways
   */
  public record Limits(
      int requestTimeoutMs,
      int prefixDeleteTimeoutMs,
      int bodyTimeoutMs,
      int idleTimeoutMs,
      int maxConnections,
      long bufferedBytes,
      int eventLoops,
      int shutdownWaitMs,
      BatchLimits batch,
      RateLimits tenantRates) {

    private Limits reloadedFrom(Limits next) {
      return new Limits(
          requestTimeoutMs,
          prefixDeleteTimeoutMs,
          bodyTimeoutMs,
          idleTimeoutMs,
          next.maxConnections,
          bufferedBytes,
          eventLoops,
          next.shutdownWaitMs,
          batch,
          next.tenantRates);
    }

    ClientCapacity capacity() {
      return ClientCapacity.of(eventLoops, bufferedBytes);
    }

    PortGuard.Bounds portBounds() {
      return PortGuard.Bounds.of(maxConnections, eventLoops, bodyTimeoutMs);
    }

    /** Connection limit per tenant at this gateway, which leaves a quarter for other tenants. */
    int tenantConnections() {
      return Math.max(1, maxConnections / 4 * 3);
    }
  }
}
