package io.quorate.cli.dev;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.client.Identities;
import io.quorate.client.QuorateClient;
import io.quorate.model.secret.Passwords;
import io.quorate.runtime.settings.EmbeddedServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A new cluster of one node and a gateway in this JVM. One JVM loads their common classes only
 * once, and can't leave a server behind. The servers are never stopped, because their data is
 * discarded.
 *
 * @param token an API key of an owner of the tenant {@code default}
 * @param operatorToken an API key of an administrator of the cluster
 */
record TestServer(String url, String token, String operatorToken) {
  private static final int GROUPS = 2;

  /** One event loop for the node, and one for the gateway. */
  private static final int CORES = 2;

  private static final String USER = "test";
  private static final long CHECK_INTERVAL_MS = 10;
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  /**
   * Builds overload their machines, and there is no other node to fail over to, so the timeouts are
   * long.
   */
  private static final Map<String, String> GATEWAY_SETTINGS =
      Map.of(
          "QUORATE_GATEWAY_DIRECT_ACCESS", "true",
          "QUORATE_UPSTREAM_CONNECT_TIMEOUT_MS", "30s",
          "QUORATE_UPSTREAM_PING_INTERVAL_MS", "30s",
          "QUORATE_LIMITS_REQUEST_TIMEOUT_MS", "30s",
          "QUORATE_LOG_SLOW_REQUEST_MS", "0");

  /** The store is discarded too, and a nightly backup would make tests depend on the hour. */
  private static final Map<String, String> NODE_SETTINGS =
      Map.of(
          "QUORATE_LOG_SLOW_WRITE_MS", "0",
          "QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "0",
          "QUORATE_BACKUP_DEFAULT_SCHEDULE", "false");

  /** Returns when the cluster serves. */
  static TestServer start(DevLayout layout) throws IOException, InterruptedException {
    Topology topology;
    try (ReservedPorts ports = new ReservedPorts()) {
      topology = Topology.plan(1, GROUPS, 0, false, ports);
      new Configs(layout, CORES)
          .create(topology, Passwords.hashCheaply(new Secrets(layout).create()));
      BooleanSupplier node =
          find(EmbeddedServer.Kind.NODE)
              .start(layout.config(topology.nodes().get(0).id()), NODE_SETTINGS);
      BooleanSupplier gateway =
          find(EmbeddedServer.Kind.GATEWAY)
              .start(layout.config(Topology.GATEWAY), GATEWAY_SETTINGS);
      await("node", node);
      await("gateway", gateway);
    }
    try (QuorateClient staff = new DevClients(layout, topology).signIn("system")) {
      return new TestServer(
          topology.url(),
          apiKey(staff.identities("default"), "owner"),
          apiKey(staff.identities(), "admin"));
    }
  }

  private static EmbeddedServer find(EmbeddedServer.Kind kind) {
    for (EmbeddedServer server : ServiceLoader.load(EmbeddedServer.class)) {
      if (server.kind() == kind) {
        return server;
      }
    }
    throw CliException.error("the test server needs the full package, not the CLI alone");
  }

  private static void await(String server, BooleanSupplier isReady) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + READY_TIMEOUT.toNanos();
    while (!isReady.getAsBoolean()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new CliException(
            ExitCode.TIMEOUT,
            "the %s was not ready within %s s; for its log, set QUORATE_CLI_OPTS=-Dquorate.log.level=INFO"
                .formatted(server, READY_TIMEOUT.toSeconds()));
      }
      TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
    }
  }

  private static String apiKey(Identities tenant, String role) {
    var _ = tenant.createServiceAccount(USER, List.of(role));
    return Objects.requireNonNull(tenant.createApiKey(USER, USER, List.of(), "never").apiKey());
  }
}
