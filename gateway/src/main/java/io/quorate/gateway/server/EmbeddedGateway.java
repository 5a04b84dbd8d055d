package io.quorate.gateway.server;

import io.quorate.runtime.settings.EmbeddedServer;
import io.quorate.runtime.settings.LiveConfig;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The gateway of {@code quorate test-server}. */
public final class EmbeddedGateway implements EmbeddedServer {
  @Override
  public Kind kind() {
    return Kind.GATEWAY;
  }

  @Override
  public BooleanSupplier start(Path configFile, Map<String, String> variables) {
    LiveConfig<GatewayConfig> live = GatewayConfigFile.open(configFile, variables);
    GatewayConfig config = live.get();
    Vertx vertx = GatewayMain.newVertx(config);
    Modules modules = new Modules(vertx, config);
    Gateway gateway = new Gateway(vertx, live, modules, modules.operatorRoutes());
    gateway.start().await();
    return gateway::ready;
  }
}
