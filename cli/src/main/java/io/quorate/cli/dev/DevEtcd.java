package io.quorate.cli.dev;

import io.quorate.cli.CliException;
import io.quorate.proto.config.HostPort;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The etcd port of a dev cluster, which serves the tenant {@code etcd} without sign-in. */
record DevEtcd(Configs configs) {
  static final String TENANT = "etcd";

  /**
   * Configures the port before the gateway starts.
   *
   * @param port null keeps what is configured; 0 picks a free port if necessary
   */
  void prepare(@Nullable Integer port, boolean gatewayRuns, Ports ports) throws IOException {
    Optional<String> known = configs.etcdAddress();
    if (gatewayRuns) {
      if (port != null
          && known
              .filter(address -> port == 0 || HostPort.parse(address).port() == port)
              .isEmpty()) {
        throw CliException.conflict("the cluster runs already; stop it to change --etcd");
      }
      return;
    }
    Optional<String> wanted = known;
    if (port != null) {
      wanted =
          Optional.of(
              port == 0
                  ? known.map(ports::free).orElseGet(() -> "127.0.0.1:" + ports.getAsInt())
                  : "127.0.0.1:" + port);
    }
    if (wanted.isPresent() && !Ports.isFree(wanted.get())) {
      throw CliException.conflict(
          "gateway can't listen on %s: the port is in use; give another --etcd"
              .formatted(wanted.get()));
    }
    if (port != null) {
      configs.serveEtcd(wanted.orElseThrow(), TENANT);
    }
  }
}
