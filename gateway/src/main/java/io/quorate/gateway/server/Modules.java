package io.quorate.gateway.server;

import io.quorate.gateway.admin.AdminRoutes;
import io.quorate.gateway.admin.backup.RevertRoutes;
import io.quorate.gateway.admin.health.ClusterProbe;
import io.quorate.gateway.admin.health.OperatorHealth;
import io.quorate.gateway.audit.SignInJournal;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.AuthRoutes;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.auth.BearerApiKeys;
import io.quorate.gateway.auth.PasswordVerifier;
import io.quorate.gateway.auth.SecretSignIn;
import io.quorate.gateway.auth.SignInThrottle;
import io.quorate.gateway.direct.RoutingRoute;
import io.quorate.gateway.etcd.EtcdAccessRoutes;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.identity.IdentityRoutes;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.MetricsRoutes;
import io.quorate.gateway.openapi.OpenApiRoute;
import io.quorate.gateway.ui.ManualRoutes;
import io.quorate.gateway.ui.UiRoutes;
import io.quorate.model.access.TokenVerifier;
import io.vertx.core.Vertx;
import java.time.Clock;
import java.util.List;

/** The production modules, and the state that they share across event loops. */
final class Modules implements GatewayModules {
  private final Clock clock = Clock.systemUTC();
  private final MetricsRoutes scrapes;
  private final GatewayMetrics metrics;
  private final PasswordVerifier passwords;
  private final SignInThrottle throttle;
  private final ClusterProbe probe;
  private final OperatorHealth health;
  private final ManualRoutes manual = ManualRoutes.installed();
  private final UiRoutes ui = new UiRoutes(manual);

  Modules(Vertx vertx, GatewayConfig config) {
    this.scrapes = new MetricsRoutes(vertx);
    this.metrics = scrapes.metrics();
    this.probe = new ClusterProbe(vertx, clock);
    this.health = new OperatorHealth(vertx, probe);
    this.passwords =
        new PasswordVerifier(
            vertx, config.auth().loginWorkers(), config.auth().loginQueue(), metrics);
    this.throttle = new SignInThrottle(config.auth().wrongPasswords(), clock);
  }

  @Override
  public Authenticator authenticator(Parts parts) {
    return new BearerApiKeys(
        new TokenVerifier(parts.catalog()::current, () -> clock.millis() / 1_000, metrics::token),
        parts.catalog(),
        parts.client(),
        throttle,
        new SignInJournal(parts.vertx(), parts.catalog(), parts.client()),
        clock);
  }

  @Override
  public GatewayMetrics metrics() {
    return metrics;
  }

  @Override
  public List<RouteModule> routes(Parts parts, Access access) {
    health.connect(parts.catalog(), parts.nodes());
    AuthRoutes auth = auth(parts, access);
    return List.of(
        auth,
        auth.machineRoute(parts.nodes()),
        new AdminRoutes(
            parts.vertx(),
            access,
            probe,
            parts.catalog(),
            parts.client(),
            parts.nodes(),
            clock,
            parts.clusterTime(),
            scrapes.history(),
            parts.settings(),
            parts.config().auth().issuers(),
            passwords::admittedHash),
        new RevertRoutes(
            parts.vertx(),
            access,
            parts.catalog(),
            parts.client(),
            parts.reverts(),
            parts.clusterTime()),
        new IdentityRoutes(
            parts.vertx(), access, parts.catalog(), parts.client(), passwords, auth::readToken),
        new EtcdAccessRoutes(
            parts.vertx(),
            access,
            parts.catalog(),
            parts.client(),
            parts.config().etcd(),
            parts.config().tls().edge().isPresent()),
        new OpenApiRoute(parts.vertx()),
        new RoutingRoute(
            access,
            parts.catalog(),
            parts.config().directAccess(),
            parts.config().tls().upstream().isPresent()),
        manual,
        ui);
  }

  @Override
  public SecretSignIn secretSignIn(Parts parts, Access access) {
    return auth(parts, access).secretSignIn(parts.config().etcd().orElseThrow().tokenIdleMs());
  }

  private AuthRoutes auth(Parts parts, Access access) {
    return new AuthRoutes(
        parts.vertx(),
        parts.catalog(),
        parts.client(),
        passwords,
        throttle,
        parts.config().auth(),
        access,
        clock,
        metrics);
  }

  /** The routes of the metrics port. */
  List<RouteModule> operatorRoutes() {
    return List.of(scrapes, health);
  }
}
