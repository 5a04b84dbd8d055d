package io.quorate.gateway.server;

import io.quorate.gateway.auth.AuthConfig;
import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.TlsFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A gateway's configuration.
 *
 * @param clusterName shown to people; the catalog's cluster id is what is checked
 * @param listen where clients are served; port 0 picks one
 * @param metricsListen where metrics and health are served to the operators' network
 * @param seeds storage nodes to ask for the catalog first; the catalog knows the others
 * @param tls which ports and connections speak TLS
 * @param directAccess whether clients are told where their data is, to go there themselves
 * @param settings all that is in force, by key, for people
 * @param telemetry where the time of requests goes
 */
public record GatewayConfig(
    String clusterName,
    HostPort listen,
    HostPort metricsListen,
    List<HostPort> seeds,
    Tls tls,
    UpstreamOptions upstream,
    Limits limits,
    AuthConfig auth,
    boolean directAccess,
    Map<String, String> settings,
    Telemetry telemetry) {

  /**
   * Where the time of requests goes.
   *
   * @param slowMs from which on batches of requests are logged; 0: none
   * @param traceEndpoint takes OTLP over HTTP
   * @param tracePercent of requests that are traced
   */
  public record Telemetry(int slowMs, Optional<String> traceEndpoint, int tracePercent) {
    public static final Telemetry NONE = new Telemetry(0, Optional.empty(), 0);
  }

  /**
   * Certificates, and where they are used.
   *
   * @param edge shown to clients; without it the edge speaks plain HTTP
   * @param metrics whether the metrics port shows it too
   * @param upstream shown to storage nodes, with the authority of theirs
   */
  public record Tls(Optional<TlsFiles> edge, boolean metrics, Optional<TlsFiles> upstream) {
    public static final Tls NONE = new Tls(Optional.empty(), false, Optional.empty());
  }

  /**
   * Bounds towards clients.
   *
   * @param requestTimeoutMs after which a request to storage nodes is given up
   * @param prefixDeleteTimeoutMs the same for a deletion by prefix as a whole
   * @param bodyTimeoutMs within which a request's body must have arrived
   * @param idleTimeoutMs after which a connection without traffic is closed
   * @param maxConnections of clients, over all event loops
   * @param bufferedBytes of bodies, and as much of answers, held per event loop
   * @param eventLoops threads that serve; the number of cores unless told otherwise
   * @param shutdownWaitMs between failing readiness and closing the door
   * @param tenantRates of tenants that have none of their own, over all gateways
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
    /** Connections that one tenant may have at this gateway: others must find some. */
    int tenantConnections() {
      return Math.max(1, maxConnections / 4 * 3);
    }
  }
}
