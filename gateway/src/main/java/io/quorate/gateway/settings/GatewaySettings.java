package io.quorate.gateway.settings;

import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SettingsRequest;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.settings.LiveConfig;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Serves requests about this gateway's settings: those of its own admin routes, and those that the
 * leader of {@code meta} forwards from other gateways. {@link #addTo} and {@link #forwarded} are
 * for one event loop; the other methods are thread-safe.
 */
public final class GatewaySettings {
  private final String gatewayId = UUID.randomUUID().toString();
  private final Vertx vertx;
  private final LiveConfig<?> config;
  private final String host;
  private volatile String name;

  /** The leader repeats a request until it has the report, and bounds their number. */
  private final Map<String, Future<SettingsReport>> reports = new HashMap<>();

  public GatewaySettings(Vertx vertx, LiveConfig<?> config, HostPort listen) {
    this.vertx = vertx;
    this.config = config;
    boolean isWildcard = listen.host().matches("[0.:\\[\\]]+");
    this.host = isWildcard ? hostName(listen) : listen.host();
    this.name = new HostPort(host, listen.port()).toString();
  }

  /** Puts the bound port into the gateway's name, because the configured one may be 0. */
  public void listensOn(int port) {
    name = new HostPort(host, port).toString();
  }

  /** The name of this machine, or else the host of the address. Blocks. */
  public static String hostName(HostPort listen) {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException unresolved) {
      return listen.host();
    }
  }

  /** Identifies this process to the leader of {@code meta}. */
  public String gatewayId() {
    return gatewayId;
  }

  /** The host and the port by which operators know this gateway. */
  public String name() {
    return name;
  }

  public Map<String, String> inForce() {
    return config.get().settings();
  }

  public Future<SettingsReport> handle(SettingsRequest.Action action) {
    return vertx
        .executeBlocking(() -> config.handle(action).toBuilder(), false)
        .otherwise(failure -> SettingsReport.newBuilder().setUnreachable(failure.toString()))
        .map(report -> report.setGatewayName(name).build());
  }

  /** Adds this gateway's identity and its finished reports to a request for the leader. */
  public ShareRequest.Builder addTo(ShareRequest.Builder request) {
    reports.forEach((id, report) -> {
      if (report.succeeded()) {
        request.putSettingsReports(id, report.result());
      }
    });
    return request.setGatewayId(gatewayId).setGatewayName(name);
  }

  /** Starts the requests in the leader's reply that are new. */
  public void forwarded(Map<String, SettingsRequest> requests) {
    reports.keySet().retainAll(requests.keySet());
    requests.forEach(
        (id, request) -> reports.computeIfAbsent(id, unseen -> handle(request.getAction())));
  }
}
