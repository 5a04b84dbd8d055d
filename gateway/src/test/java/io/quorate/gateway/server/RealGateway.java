package io.quorate.gateway.server;

import io.quorate.gateway.auth.AuthConfig;
import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.etcd.EtcdConfig;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.discovery.FixedAddress;
import io.quorate.runtime.settings.LiveConfig;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A gateway with all its modules, as a process has it, in the JVM of a test. */
public final class RealGateway {
  private static final int TIMEOUT_MS = 10_000;

  private RealGateway() {}

  /**
   * Not started; on free ports.
   *
   * @param secret of the cluster
   * @param masterKey of its nodes
   */
  public static Gateway of(Vertx vertx, String secret, String masterKey, List<HostPort> nodes) {
    AuthConfig usual = AuthConfig.DEFAULTS;
    AuthConfig auth =
        new AuthConfig(
            usual.loginWorkers(),
            usual.loginQueue(),
            usual.wrongPasswords(),
            usual.issuers(),
            MasterKeySource.text(masterKey),
            usual.lifetimes(),
            usual.proxies());
    return of(vertx, secret, nodes, CatalogAge.DEFAULT_MAX_MS, auth, Optional.empty());
  }

  static Gateway of(
      Vertx vertx,
      String secret,
      List<HostPort> nodes,
      long maxCatalogAgeMs,
      AuthConfig auth,
      Optional<EtcdConfig> etcd) {
    HostPort anyPort = new HostPort("127.0.0.1", 0);
    GatewayConfig config =
        new GatewayConfig(
            "test",
            anyPort,
            anyPort,
            maxCatalogAgeMs,
            FixedAddress.all(nodes),
            GatewayConfig.Tls.NONE,
            new UpstreamOptions(secret, Optional.empty(), 1_000, 1_000),
            new GatewayConfig.Limits(
                TIMEOUT_MS,
                TIMEOUT_MS,
                TIMEOUT_MS,
                60_000,
                10_000,
                64 << 20,
                2,
                1,
                BatchLimits.DEFAULTS,
                RateLimits.NONE),
            auth,
            true,
            Map.of(),
            GatewayConfig.Telemetry.NONE,
            etcd);
    return new Gateway(vertx, LiveConfig.fixed(config), new Modules(vertx, config), List.of());
  }
}
