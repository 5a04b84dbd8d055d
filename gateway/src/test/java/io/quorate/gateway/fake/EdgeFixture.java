package io.quorate.gateway.fake;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.AuthConfig;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.auth.SecretSignIn;
import io.quorate.gateway.batch.BatchLimits;
import io.quorate.gateway.direct.RoutingRoute;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.openapi.OpenApiRoute;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.gateway.server.Gateway;
import io.quorate.gateway.server.GatewayConfig;
import io.quorate.gateway.server.GatewayModules;
import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.proto.auth.Role;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.runtime.discovery.FixedAddress;
import io.quorate.runtime.settings.LiveConfig;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A whole gateway in front of fake storage nodes, with tokens that are plain words. */
public final class EdgeFixture implements AutoCloseable {
  public static final String OWNER = "Bearer owner";
  public static final String READER = "Bearer reader";
  public static final String STRANGER = "Bearer stranger";
  public static final String STAFF = "Bearer staff";

  private static final String FLEETING = "Bearer fleeting until ";

  private static final String FADING = "Bearer fading at ";

  private final Vertx nodeVertx = Vertx.vertx();
  private final Vertx edgeVertx = Vertx.vertx();
  private final FakeCluster cluster;
  private final Words modules = new Words();
  private final Gateway gateway;

  private EdgeFixture(
      int nodes,
      int groups,
      int shards,
      GatewayConfig.Limits limits,
      boolean directAccess,
      long maxCatalogAgeMs) {
    cluster = FakeCluster.start(nodeVertx, nodes, groups, shards);
    gateway =
        new Gateway(
            edgeVertx,
            LiveConfig.fixed(config(cluster, limits, directAccess, maxCatalogAgeMs)),
            modules,
            List.of());
    await(gateway.start());
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    while (!gateway.ready()) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("the gateway does not get ready");
      }
      Thread.onSpinWait();
    }
  }

  /** Not started. */
  public static Gateway gateway(
      Vertx vertx, FakeCluster cluster, GatewayConfig.Limits limits, boolean directAccess) {
    return new Gateway(
        vertx,
        LiveConfig.fixed(config(cluster, limits, directAccess, CatalogAge.DEFAULT_MAX_MS)),
        new Words(),
        List.of());
  }

  /** An owner's token that expires in a moment. */
  public static String fleeting() {
    return FLEETING + inAMoment();
  }

  /** The token of an owner who is one no more in a moment. */
  public static String fading() {
    return FADING + inAMoment();
  }

  /** In whole seconds since 1970, and never less than one from now. */
  private static long inAMoment() {
    return System.currentTimeMillis() / 1_000 + 2;
  }

  public MeterRegistry meters() {
    return modules.registry;
  }

  public static EdgeFixture start() {
    return start(limits(2_000));
  }

  public static EdgeFixture start(GatewayConfig.Limits limits) {
    return new EdgeFixture(3, 3, 8, limits, false, CatalogAge.DEFAULT_MAX_MS);
  }

  /** One that tells clients where their data is. */
  public static EdgeFixture startWithDirectAccess() {
    return new EdgeFixture(3, 3, 8, limits(2_000), true, CatalogAge.DEFAULT_MAX_MS);
  }

  public static EdgeFixture startWithMaxCatalogAge(long ms) {
    return new EdgeFixture(3, 3, 8, limits(2_000), false, ms);
  }

  public static GatewayConfig.Limits limits(int requestTimeoutMs) {
    return limits(requestTimeoutMs, RateLimits.NONE);
  }

  /** With limits of each tenant. */
  public static GatewayConfig.Limits limits(int requestTimeoutMs, RateLimits tenantRates) {
    return limits(requestTimeoutMs, 2_000, tenantRates);
  }

  private static GatewayConfig.Limits limits(
      int requestTimeoutMs, int bodyTimeoutMs, RateLimits tenantRates) {
    return new GatewayConfig.Limits(
        requestTimeoutMs,
        5_000,
        bodyTimeoutMs,
        30_000,
        1_000,
        64 << 20,
        2,
        1,
        BatchLimits.DEFAULTS,
        tenantRates);
  }

  /** With a minute for the body of a request to arrive. */
  public static GatewayConfig.Limits limitsForSlowBodies(int requestTimeoutMs) {
    return limits(requestTimeoutMs, 60_000, RateLimits.NONE);
  }

  public FakeCluster cluster() {
    return cluster;
  }

  public Gateway gateway() {
    return gateway;
  }

  public int port() {
    return gateway.port();
  }

  @Override
  public void close() {
    await(gateway.shutdown());
    await(edgeVertx.close());
    cluster.close();
    await(nodeVertx.close());
  }

  static void await(io.vertx.core.Future<?> future) {
    future.toCompletionStage().toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  private static GatewayConfig config(
      FakeCluster cluster,
      GatewayConfig.Limits limits,
      boolean directAccess,
      long maxCatalogAgeMs) {
    // A test that gives requests more time expects a busy machine: pings are late there too.
    int upstreamMs = limits.requestTimeoutMs() * 3 / 20;
    return new GatewayConfig(
        "test",
        new HostPort("127.0.0.1", 0),
        new HostPort("127.0.0.1", 0),
        maxCatalogAgeMs,
        FixedAddress.all(
            cluster.nodes().stream().map(node -> new HostPort("127.0.0.1", node.port())).toList()),
        GatewayConfig.Tls.NONE,
        new UpstreamOptions(FakeCluster.SECRET, Optional.empty(), upstreamMs, upstreamMs),
        limits,
        AuthConfig.DEFAULTS,
        directAccess,
        Map.of(),
        GatewayConfig.Telemetry.NONE,
        Optional.empty());
  }

  private static final class Words implements GatewayModules {
    @Override
    public SecretSignIn secretSignIn(Parts parts, Access access) {
      throw new UnsupportedOperationException("this fixture has no etcd port");
    }

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final GatewayMetrics metrics = new GatewayMetrics(registry);

    @Override
    public Authenticator authenticator(Parts parts) {
      return authorization -> {
        if (authorization == null) {
          throw new QuorateException(ErrorCode.UNAUTHENTICATED, "a bearer token is needed");
        }
        if (authorization.startsWith(FLEETING)) {
          long until = Long.parseLong(authorization.substring(FLEETING.length()));
          return principal(FakeCluster.TENANT, Role.OWNER, until);
        }
        if (authorization.startsWith(FADING)) {
          long at = Long.parseLong(authorization.substring(FADING.length()));
          boolean isOver = System.currentTimeMillis() / 1_000 >= at;
          return isOver
              ? TestCatalogs.principal(
                  "u", FakeCluster.TENANT, "t", Set.of(), Long.MAX_VALUE, "k1", "s", 1)
              : principal(FakeCluster.TENANT, Role.OWNER);
        }
        return switch (authorization) {
          case OWNER -> principal(FakeCluster.TENANT, Role.OWNER);
          case READER -> principal(FakeCluster.TENANT, Role.READER);
          case STRANGER -> principal(FakeCluster.OTHER_TENANT, Role.OWNER);
          case STAFF -> principal(Principal.SYSTEM_TENANT_ID, Role.ADMIN);
          default -> throw new QuorateException(ErrorCode.UNAUTHENTICATED, "not a token");
        };
      };
    }

    private static Principal principal(int tenantId, Role role) {
      return principal(tenantId, role, Long.MAX_VALUE);
    }

    private static Principal principal(int tenantId, Role role, long expiresAtSeconds) {
      return TestCatalogs.principal(
          "u", tenantId, "t" + tenantId, Set.of(role), expiresAtSeconds, "k1", "s", 1);
    }

    @Override
    public GatewayMetrics metrics() {
      return metrics;
    }

    @Override
    public List<RouteModule> routes(Parts parts, Access access) {
      return List.of(
          new OpenApiRoute(parts.vertx()),
          new RoutingRoute(access, parts.catalog(), parts.config().directAccess(), false));
    }
  }
}
