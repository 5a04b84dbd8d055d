package io.quorate.gateway.server;

import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.auth.SecretSignIn;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.scan.RevertScans;
import io.quorate.gateway.settings.GatewaySettings;
import io.quorate.gateway.upstream.NodeClient;
import io.vertx.core.Vertx;
import java.time.InstantSource;
import java.util.List;

/**
 * Creates the parts of one event loop that are behind interfaces: authentication, administration.
 */
public interface GatewayModules {

  /**
   * The dependencies of the modules.
   *
   * @param catalog the last catalog view received
   * @param client reads and changes the catalog at its leader
   */
  record Parts(
      Vertx vertx,
      GatewayConfig config,
      GatewaySettings settings,
      CatalogSource catalog,
      CatalogClient client,
      NodeClient nodes,
      RevertScans reverts,
      InstantSource clusterTime) {}

  Authenticator authenticator(Parts parts);

  /** The meters of the process. */
  GatewayMetrics metrics();

  /** Creates the route modules, in the order in which they are mounted. */
  List<RouteModule> routes(Parts parts, Access access);

  /** Creates the sign-in of the etcd port. */
  SecretSignIn secretSignIn(Parts parts, Access access);
}
