package io.quorate.system.bench;

import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.server.GatewayMain;
import io.quorate.gateway.server.GatewayModules;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.auth.Role;
import java.util.List;
import java.util.Set;

/**
 * A gateway that takes everybody for one user without looking at any token, to be measured against.
 * It is a program of the tests: the product has no setting for this.
 */
final class UnverifiedGateway {
  private static final int DEFAULT_TENANT_ID = 2;
  private static final Principal EVERYBODY =
      new Principal(
          "admin",
          DEFAULT_TENANT_ID,
          "default",
          Set.of(Role.OWNER),
          Long.MAX_VALUE,
          "no key",
          "no session",
          0);

  private UnverifiedGateway() {}

  /**
   * Runs it.
   *
   * @param arguments as a gateway has them
   */
  public static void main(String[] arguments) {
    GatewayMain.serve(arguments, Believing::new);
  }

  private record Believing(GatewayModules real) implements GatewayModules {
    @Override
    public Authenticator authenticator(Parts parts) {
      return authorization -> EVERYBODY;
    }

    @Override
    public GatewayMetrics metrics() {
      return real.metrics();
    }

    @Override
    public List<RouteModule> routes(Parts parts, Access access) {
      return real.routes(parts, access);
    }
  }
}
