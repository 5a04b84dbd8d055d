package io.quorate.system.bench;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.server.GatewayMain;
import io.quorate.gateway.server.GatewayModules;
import java.util.List;

/**
 * A gateway that measures no requests, to be measured against. It is a program of the tests: the
 * product has no setting for this.
 */
final class UnmeasuredGateway {
  private UnmeasuredGateway() {}

  /**
   * Runs it.
   *
   * @param arguments as a gateway has them
   */
  public static void main(String[] arguments) {
    MeterRegistry nothing = new SimpleMeterRegistry();
    nothing.config().meterFilter(MeterFilter.deny());
    GatewayMetrics metrics = new GatewayMetrics(nothing);
    GatewayMain.serve(arguments, real -> new Unmeasured(real, metrics));
  }

  private record Unmeasured(GatewayModules real, GatewayMetrics metrics) implements GatewayModules {
    @Override
    public Authenticator authenticator(Parts parts) {
      return real.authenticator(parts);
    }

    @Override
    public List<RouteModule> routes(Parts parts, Access access) {
      return real.routes(parts, access);
    }
  }
}
