package io.quorate.gateway.fake;

import io.quorate.gateway.settings.GatewaySettings;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.runtime.settings.Reloadable;
import io.vertx.core.Vertx;
import java.util.Map;

/** The settings of a gateway that has no configuration file. */
public record FakeSettings(Map<String, String> settings) implements Reloadable<FakeSettings> {
  public static GatewaySettings of(Vertx vertx) {
    return new GatewaySettings(
        vertx, LiveConfig.fixed(new FakeSettings(Map.of())), new HostPort("gateway", 8080));
  }

  @Override
  public FakeSettings reloadedFrom(FakeSettings next, Map<String, String> shown) {
    return next;
  }
}
