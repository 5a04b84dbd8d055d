package io.quorate.gateway.server;

import io.quorate.gateway.auth.AuthConfig;
import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.etcd.EtcdConfig;
import io.quorate.gateway.http.TrustedProxies;
import io.quorate.gateway.issuer.IssuerAccess;
import io.quorate.gateway.issuer.KubernetesIssuer;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.gateway.trace.Collector;
import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.runtime.discovery.DiscoverySettings;
import io.quorate.runtime.discovery.NodeSource;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.runtime.settings.Setting;
import io.quorate.runtime.settings.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Declares and parses the gateway's configuration file; {@link GatewayConfig} explains the values.
 */
public final class GatewayConfigFile {
  private static final Logger log = LoggerFactory.getLogger(GatewayConfigFile.class);

  private static final int MINUTE_MS = 60_000;
  private static final long MAX_RATE = 1L << 50;

  private static final BatchLimits BATCHES = BatchLimits.DEFAULTS;
  private static final AuthConfig AUTH = AuthConfig.DEFAULTS;

  private static final Setting EVENT_LOOPS =
      Setting.threads(
          "limits.event_loops",
          "Threads that serve requests. The default is less than the number of cores if"
              + " the heap does not have twice `limits.buffered_bytes` for each");

  /** The keys of a gateway, beside {@link Settings#OF_ALL}. */
  public static final List<Setting> SETTINGS =
      Stream.concat(own().stream(), EtcdConfig.SETTINGS.stream()).toList();

  private GatewayConfigFile() {}

  private static List<Setting> own() {
    return List.of(
        Setting.text("gateway.listen", "Address for clients"),
        Setting.text(
            "gateway.metrics_listen",
            "Address of `/metrics`, `/health`, `/livez` and `/readyz`, for operators"),
        Setting.flag(
            "gateway.direct_access",
            "Whether gRPC and Java clients may send requests to storage nodes directly"),
        Setting.text(
            "nodes[]",
            "Addresses of some storage nodes, from which the gateway learns the others,"
                + " each as "
                + DiscoverySettings.FORMS),
        Setting.text(
            "upstream_tls.certificate",
            "PEM file with the certificate shown to nodes. Read again when it changes"),
        Setting.text(
            "upstream_tls.private_key",
            "PEM file with the key of `upstream_tls.certificate`. Read again when it changes"),
        Setting.text(
            "upstream_tls.ca",
            "PEM file that the nodes' certificates are verified with. Read again when it changes"),
        Setting.number("upstream.connect_timeout_ms", 300, 10, MINUTE_MS)
            .means("A node that accepts no connection for this long counts as down"),
        Setting.number("upstream.ping_interval_ms", 500, 50, MINUTE_MS)
            .means(
                "How often connections to nodes are probed; they are closed after two intervals"
                    + " without a response"),
        Setting.number("limits.request_timeout_ms", 5_000, 100, 5 * MINUTE_MS)
            .means("Timeout for a storage node's reply; keep it longer than an election"),
        Setting.number("limits.prefix_delete_timeout_ms", 30_000, 100, 60 * MINUTE_MS)
            .means("Timeout for a deletion by prefix"),
        Setting.number("limits.body_timeout_ms", 30_000, 100, 60 * MINUTE_MS)
            .means("Timeout for receiving a request's body"),
        Setting.number("limits.idle_timeout_ms", 75_000, 1_000, 60 * MINUTE_MS)
            .means("Connections without traffic are closed after this"),
        Setting.number("limits.max_connections", 0, 0, 10_000_000)
            .means(
                "Maximum client connections on both ports, if the heap and the limit on open files"
                    + " allow that many; 0: as many as they allow")
            .reloadable(),
        Setting.number("limits.buffered_bytes", 64L << 20, 10 << 20, 1L << 40)
            .means(
                "Buffer of each event loop for request bodies. Responses and the headers"
                    + " of open requests each get the same amount"),
        EVENT_LOOPS,
        Setting.number("limits.shutdown_wait_ms", 500, 0, 10 * MINUTE_MS)
            .means("On shutdown, how long requests are accepted after `/readyz` has begun to fail")
            .reloadable(),
        Setting.number("limits.group_operations", BATCHES.groupOperations(), 1, 10_000_000)
            .means("Maximum pending requests for one Raft group in each event loop"),
        Setting.number("limits.group_bytes", BATCHES.groupBytes(), 2 << 20, 1L << 40)
            .means("Maximum pending bytes for one Raft group in each event loop"),
        Setting.number("limits.tenant_operations", BATCHES.tenantOperations(), 1, 10_000_000)
            .means("Maximum pending requests of one tenant in each event loop"),
        Setting.number("limits.tenant_bytes", BATCHES.tenantBytes(), 2 << 20, 1L << 40)
            .means("Maximum pending bytes of one tenant in each event loop"),
        Setting.number("limits.tenant_requests_per_second", 0, 0, MAX_RATE)
            .means("Default limit of a tenant's request rate over all gateways; 0: no limit")
            .reloadable(),
        Setting.number("limits.tenant_bytes_per_second", 0, 0, MAX_RATE)
            .means("Default limit of a tenant's bandwidth over all gateways; 0: no limit")
            .reloadable(),
        Setting.number("limits.tenant_connections", 0, 0, 10_000_000)
            .means(
                "Default limit of a tenant's connections over all gateways; 0: no limit."
                    + " A tenant never gets more than 3/4 of a gateway's")
            .reloadable(),
        Setting.number("limits.tenant_watches", 0, 0, 10_000_000)
            .means("Default limit of a tenant's watches over all gateways; 0: no limit")
            .reloadable(),
        Setting.number("log.slow_request_ms", 500, 0, 10 * MINUTE_MS)
            .means("Requests that take longer are logged, with where they waited; 0: none")
            .reloadable(),
        Setting.text(
            "tracing.endpoint",
            "URL of an OpenTelemetry collector that takes OTLP over HTTP, such as"
                + " `http://127.0.0.1:4318/v1/traces`; default: no traces"),
        Setting.secret(
            "tracing.headers[]",
            "HTTP headers for the collector, each as `name=value`, such as"
                + " `authorization=Bearer TOKEN`"),
        Setting.text(
            "tracing.ca",
            "PEM file that the collector's certificate is verified with; default: the JVM's CAs"),
        Setting.text(
            "tracing.instance_id",
            "The `service.instance.id` of this gateway's spans; default: its host name and port"),
        Setting.number("tracing.percent", 1, 1, 100)
            .means("Percentage of requests that are traced"),
        Setting.number(
                "auth.access_token_ms",
                AUTH.lifetimes().accessMs(),
                5_000,
                AUTH.lifetimes().accessMs())
            .means("Lifetime of the access tokens that this gateway issues"),
        Setting.number(
                "auth.session_ms",
                AUTH.lifetimes().sessionMs(),
                10_000,
                AUTH.lifetimes().sessionMs())
            .means("How long a session can be renewed, also one of single sign-on"),
        Setting.number("auth.login_workers", AUTH.loginWorkers(), 1, 64)
            .means("Threads that verify passwords"),
        Setting.number("auth.login_queue", AUTH.loginQueue(), 0, 10_000)
            .means("Logins that may wait for a login worker; more are rejected"),
        Setting.number("auth.wrong_passwords", AUTH.wrongPasswords(), 1, 1_000_000)
            .means("Wrong passwords for a user from one address before it must wait"),
        Setting.text(
                "auth.trusted_proxies[]",
                "CIDR blocks of the proxies whose `X-Forwarded-For` gives a client's address; default: none")
            .reloadable(),
        Setting.text(
            "auth.issuer_hosts[]",
            "Hosts that keys of other issuers of tokens may be fetched from"),
        Setting.flag("auth.issuer_private_addresses", "Whether issuers may have private addresses"),
        Setting.text("auth.issuer_ca", "PEM file that the issuers' certificates are verified with"),
        Setting.text(
            "auth.issuer_secrets",
            "Directory with the client secrets of single sign-on, in files named after their issuers"),
        Setting.text(
            "auth.issuer_proxy",
            "HTTP proxy for all connections to issuers, as host:port; their addresses are then not checked"),
        Setting.text(
            "auth.kubernetes.issuer",
            "URL of the issuer whose keys come from a Kubernetes API server; needs the next three settings"),
        Setting.text("auth.kubernetes.api_server", "That API server, as host:port"),
        Setting.text("auth.kubernetes.ca", "PEM file that its certificate is verified with"),
        Setting.text(
            "auth.kubernetes.token_file",
            "File with a service account's token for it, which is read for each request"));
  }

  static GatewayConfig read(Path file, Map<String, String> environment) {
    return Settings.read(file, environment, SETTINGS, GatewayConfigFile::config);
  }

  static LiveConfig<GatewayConfig> open(Path file, Map<String, String> environment) {
    return LiveConfig.open(file, environment, SETTINGS, GatewayConfigFile::ownConfig);
  }

  /** The configuration of this process, whose heap and open files bound its connections. */
  private static GatewayConfig ownConfig(Settings settings) {
    GatewayConfig config = config(settings);
    int configured = settings.integer("limits.max_connections");
    int limit = config.limits().maxConnections();
    if (configured > limit) {
      log.warn(
          "limits.max_connections is more than fits; {} configured={} limit={}",
          config.limits().capacity().remedy(limit),
          configured,
          limit);
    }
    return config;
  }

  private static GatewayConfig config(Settings settings) {
    HostPort listen = settings.address("gateway.listen");
    HostPort metrics = settings.address("gateway.metrics_listen");
    List<NodeSource> seeds = DiscoverySettings.sources(settings, "nodes");
    if (seeds.isEmpty()) {
      throw new ConfigException("nodes is empty: name at least one storage node as host:port");
    }
    Optional<EtcdConfig> etcd = EtcdConfig.read(settings);
    if (listen.port() != 0 && etcd.map(EtcdConfig::listen).filter(listen::equals).isPresent()) {
      throw new ConfigException("etcd.listen must differ from gateway.listen");
    }
    return new GatewayConfig(
        settings.required("cluster.name"),
        listen,
        metrics,
        settings.maxCatalogAgeMs(),
        seeds,
        TlsSettings.read(settings, listen, metrics, etcd.map(EtcdConfig::listen), seeds),
        upstream(settings),
        limits(settings),
        auth(settings),
        settings.flag("gateway.direct_access"),
        settings.inForce(),
        new GatewayConfig.Telemetry(
            settings.integer("log.slow_request_ms"),
            Collector.read(settings, listen),
            settings.integer("tracing.percent")),
        etcd);
  }

  /** Upstream options without TLS, which is added when the certificate files are opened. */
  private static UpstreamOptions upstream(Settings settings) {
    return new UpstreamOptions(
        settings.clusterSecret().reveal(),
        Optional.empty(),
        settings.integer("upstream.connect_timeout_ms"),
        settings.integer("upstream.ping_interval_ms"),
        settings.flag(PeerAdmission.SETTING));
  }

  private static GatewayConfig.Limits limits(Settings settings) {
    int eventLoops = eventLoops(settings);
    long bufferedBytes = settings.number("limits.buffered_bytes");
    return new GatewayConfig.Limits(
        settings.integer("limits.request_timeout_ms"),
        settings.integer("limits.prefix_delete_timeout_ms"),
        settings.integer("limits.body_timeout_ms"),
        settings.integer("limits.idle_timeout_ms"),
        ClientCapacity.of(eventLoops, bufferedBytes)
            .connections(settings.integer("limits.max_connections")),
        bufferedBytes,
        eventLoops,
        settings.integer("limits.shutdown_wait_ms"),
        new BatchLimits(
            settings.integer("limits.group_operations"),
            settings.number("limits.group_bytes"),
            settings.integer("limits.tenant_operations"),
            settings.number("limits.tenant_bytes")),
        new RateLimits(
            settings.number("limits.tenant_requests_per_second"),
            settings.number("limits.tenant_bytes_per_second"),
            settings.integer("limits.tenant_connections"),
            settings.integer("limits.tenant_watches")));
  }

  private static int eventLoops(Settings settings) {
    int loops = settings.integer(EVENT_LOOPS.key());
    if (!settings.required(EVENT_LOOPS.key()).equals(EVENT_LOOPS.initial())) {
      return loops;
    }
    // Rounded, because maxMemory is the heap's size less a survivor space.
    double bytesPerLoop = 2.0 * settings.number("limits.buffered_bytes");
    long affordable = Math.round(Runtime.getRuntime().maxMemory() / bytesPerLoop);
    return (int) Math.max(1, Math.min(loops, affordable));
  }

  private static AuthConfig auth(Settings settings) {
    return new AuthConfig(
        settings.integer("auth.login_workers"),
        settings.integer("auth.login_queue"),
        settings.integer("auth.wrong_passwords"),
        new IssuerAccess(
            Set.copyOf(settings.list("auth.issuer_hosts")),
            settings.flag("auth.issuer_private_addresses"),
            settings.text("auth.issuer_ca").map(name -> settings.file("auth.issuer_ca")),
            settings.text("auth.issuer_secrets").map(name -> settings.file("auth.issuer_secrets")),
            settings.text("auth.issuer_proxy").map(text -> settings.address("auth.issuer_proxy")),
            kubernetes(settings)),
        settings.masterKeys(),
        new AuthConfig.TokenLifetimes(
            settings.integer("auth.access_token_ms"), settings.integer("auth.session_ms")),
        proxies(settings));
  }

  private static Optional<KubernetesIssuer> kubernetes(Settings settings) {
    if (Stream.of("issuer", "api_server", "ca", "token_file")
        .allMatch(key -> settings.text("auth.kubernetes." + key).isEmpty())) {
      return Optional.empty();
    }
    String url = settings.required("auth.kubernetes.issuer");
    if (!url.startsWith("https://")) {
      throw new ConfigException("auth.kubernetes.issuer: " + url + " is not an https URL");
    }
    return Optional.of(
        new KubernetesIssuer(
            url,
            settings.address("auth.kubernetes.api_server"),
            settings.file("auth.kubernetes.ca"),
            settings.file("auth.kubernetes.token_file")));
  }

  private static TrustedProxies proxies(Settings settings) {
    List<String> blocks = settings.list("auth.trusted_proxies");
    try {
      return TrustedProxies.of(blocks);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("auth.trusted_proxies: " + e.getMessage(), e);
    }
  }
}
