package io.quorate.gateway.etcd;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.settings.Setting;
import io.quorate.runtime.settings.Settings;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The settings of the etcd port.
 *
 * @param advertiseUrls the URLs of all gateways' etcd ports; empty: the one that a client has used
 * @param anonymousTenant the tenant of requests without credentials
 * @param progressMs the interval of progress notifications
 * @param tokenIdleMs how long a token stays valid after its last use, at least
 */
public record EtcdConfig(
    HostPort listen,
    List<String> advertiseUrls,
    Optional<String> anonymousTenant,
    int progressMs,
    int tokenIdleMs) {
  public static final List<Setting> SETTINGS =
      List.of(
          Setting.text(
              "etcd.listen", "Address for clients of etcd's API; default: that API is off"),
          Setting.text(
              "etcd.advertise_urls[]",
              "URLs of all gateways' etcd ports, for clients that discover members; default: the URL that a client has used"),
          Setting.text(
              "etcd.anonymous_tenant",
              "Tenant whose owner any client without credentials is; only if `etcd.listen` is a loopback address"),
          Setting.number("etcd.progress_interval_ms", 5_000, 100, 3_600_000)
              .means("How often an idle watch that has requested progress notifications gets one"),
          Setting.number("etcd.token_idle_ms", 3_600_000, 5_000, 4 * 3_600_000)
              .means("A token of this port stays valid for at least this long after its last use"));

  /** Reads the settings; empty if the port is off. */
  public static Optional<EtcdConfig> read(Settings settings) {
    List<String> urls = settings.list("etcd.advertise_urls");
    Optional<String> anonymous = settings.text("etcd.anonymous_tenant");
    if (settings.text("etcd.listen").isEmpty()) {
      if (anonymous.isPresent() || !urls.isEmpty()) {
        throw new ConfigException("the section etcd needs etcd.listen");
      }
      return Optional.empty();
    }
    HostPort listen = settings.address("etcd.listen");
    if (anonymous.isPresent() && !listen.isLoopback()) {
      throw new ConfigException(
          "etcd.anonymous_tenant serves clients without sign-in, so etcd.listen must be a loopback address, not "
              + listen.host());
    }
    for (String url : urls) {
      if (!url.matches("https?://[^/?#@\\s]+")) {
        throw new ConfigException(
            "etcd.advertise_urls has \""
                + url
                + "\", not a URL such as https://gateway-1.example.com:2379");
      }
    }
    return Optional.of(
        new EtcdConfig(
            listen,
            urls,
            anonymous,
            settings.integer("etcd.progress_interval_ms"),
            settings.integer("etcd.token_idle_ms")));
  }

  /** The URLs of the members, for the client of a request to the etcd port. */
  List<String> urlsFor(HttpServerRequest request) {
    if (!advertiseUrls.isEmpty()) {
      return advertiseUrls;
    }
    HostAndPort used = request.authority();
    SocketAddress local = request.localAddress();
    // Go's client sends a name without a port that it has made up.
    HostPort address =
        used == null || used.port() < 0
            ? new HostPort(local.hostAddress(), local.port())
            : HostPort.parse(used.host() + ":" + used.port());
    return List.of((request.isSSL() ? "https://" : "http://") + address);
  }
}
