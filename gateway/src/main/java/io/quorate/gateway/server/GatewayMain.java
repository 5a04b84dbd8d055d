package io.quorate.gateway.server;

import io.quorate.proto.config.ConfigException;
import io.quorate.runtime.jvm.CompilerPriority;
import io.quorate.runtime.jvm.ElasticHeap;
import io.quorate.runtime.jvm.StandardStreams;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.runtime.settings.ReloadSignal;
import io.quorate.runtime.settings.SoftwareVersion;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** {@code GatewayMain --config FILE}: runs one gateway process until it is signalled to stop. */
public final class GatewayMain {
  private static final Logger log = LoggerFactory.getLogger(GatewayMain.class);

  private static final int USAGE = 2;
  private static final int FAILED = 1;
  private static final int STOP_MS = GradualDrain.MAX_MS + 20_000;

  private GatewayMain() {}

  public static void main(String[] arguments) {
    // Libraries also use the default locale for machine-readable names, numbers and dates.
    Locale.setDefault(Locale.ROOT);
    StandardStreams.makeNonBlocking();
    // OpenTelemetry logs through java.util.logging.
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    if (arguments.length != 2 || !arguments[0].equals("--config")) {
      System.err.println("usage: gateway --config FILE");
      System.exit(USAGE);
    }
    ReloadSignal signal = ReloadSignal.install();
    LiveConfig<GatewayConfig> config;
    try {
      config = GatewayConfigFile.open(Path.of(arguments[1]), System.getenv());
    } catch (ConfigException e) {
      System.err.println("gateway: " + e.getMessage());
      System.exit(exitCode(e));
      return;
    }
    log.info("version {}, configuration: {}", SoftwareVersion.current(), config.get().settings());
    CompilerPriority.lower();
    ElasticHeap.start();
    try {
      run(config);
      signal.serve(config);
    } catch (ConfigException e) {
      log.error("the gateway can't start: {}", e.getMessage());
      System.exit(exitCode(e));
    }
  }

  /** systemd restarts the gateway unless it exits with {@link #USAGE}. */
  private static int exitCode(ConfigException failure) {
    return failure.isTransient() ? FAILED : USAGE;
  }

  static Vertx newVertx(GatewayConfig config) {
    Vertx vertx =
        Vertx.vertx(
            new VertxOptions()
                .setPreferNativeTransport(true)
                // Startup can block a loop for seconds on a busy machine: log no stack trace.
                .setWarningExceptionTime(1)
                .setWarningExceptionTimeUnit(TimeUnit.MINUTES)
                // One more for the catalog, which is idle nearly always.
                .setEventLoopPoolSize(config.limits().eventLoops() + 1));
    if (!vertx.isNativeTransportEnabled()) {
      log.warn(
          "epoll is not available, so the send buffers of slow clients are not limited: {}",
          String.valueOf(vertx.unavailableNativeTransportCause()));
    }
    return vertx;
  }

  private static void run(LiveConfig<GatewayConfig> live) {
    GatewayConfig config = live.get();
    Vertx vertx = newVertx(config);
    Modules modules = new Modules(vertx, config);
    Gateway gateway = new Gateway(vertx, live, modules, modules.operatorRoutes());
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> stop(gateway, vertx, live.get()), "shutdown"));
    gateway
        .start()
        .onFailure(failure -> {
          if (failure instanceof ConfigException) {
            log.error("the gateway can't start: {}", failure.getMessage());
          } else {
            log.error("the gateway can't start", failure);
          }
          // Exit on another thread: the shutdown hook waits for the event loops.
          new Thread(() -> System.exit(FAILED), "exit").start();
        });
  }

  private static void stop(Gateway gateway, Vertx vertx, GatewayConfig config) {
    try {
      await(gateway.shutdown(), config.limits().shutdownWaitMs());
      await(vertx.close(), 0);
      log.info("stopped");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      log.error("the gateway did not stop cleanly", e);
    }
    StandardStreams.flush();
  }

  private static void await(Future<?> future, long waitMs)
      throws InterruptedException, ExecutionException, TimeoutException {
    future.toCompletionStage().toCompletableFuture().get(waitMs + STOP_MS, TimeUnit.MILLISECONDS);
  }
}
