package io.quorate.gateway.server;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.runtime.settings.Settings;
import java.util.List;
import java.util.Optional;

/**
 * Which of a gateway's ports and connections use TLS: all that leave this machine, unless the
 * operator sets {@code plaintext: true} for a trusted network or a proxy in front.
 */
final class TlsSettings {
  private TlsSettings() {}

  static GatewayConfig.Tls read(
      Settings settings,
      HostPort listen,
      HostPort metrics,
      Optional<HostPort> etcd,
      List<NodeSource> seeds) {
    Optional<TlsFiles> edge = settings.tls("tls", false);
    Optional<TlsFiles> upstream = settings.tls("upstream_tls", true);
    boolean plaintext = settings.flag("plaintext");
    if (!plaintext && edge.isEmpty()) {
      requireLoopback("gateway.listen", listen, "tls");
      requireLoopback("gateway.metrics_listen", metrics, "tls");
      etcd.ifPresent(address -> requireLoopback("etcd.listen", address, "tls"));
    }
    if (!plaintext && upstream.isEmpty()) {
      for (NodeSource seed : seeds) {
        HostPort node =
            seed.fixed().orElseThrow(() -> needsTls("nodes", seed.toString(), "upstream_tls"));
        requireLoopback("nodes", node, "upstream_tls");
      }
    }
    boolean metricsTls = edge.isPresent() && !plaintext && !metrics.isLoopback();
    return new GatewayConfig.Tls(edge, metricsTls, upstream);
  }

  private static void requireLoopback(String key, HostPort address, String section) {
    if (!address.isLoopback()) {
      throw needsTls(key, address.host(), section);
    }
  }

  private static ConfigException needsTls(String key, String host, String section) {
    return new ConfigException(
        key
            + " has "
            + host
            + ", which is not a loopback address, so it requires TLS: add a section "
            + section
            + ", or set plaintext: true if the network is trusted");
  }
}
