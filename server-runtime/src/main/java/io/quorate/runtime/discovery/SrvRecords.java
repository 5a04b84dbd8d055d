package io.quorate.runtime.discovery;

import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * The SRV records of a DNS name. Priorities and weights are ignored, since all nodes are wanted.
 */
record SrvRecords(String name, NameServers servers) implements NodeSource {
  @Override
  public Future<List<HostPort>> lookUp(Vertx vertx) {
    return servers
        .services(vertx, name)
        .compose(records -> {
          List<Future<HostPort>> targets =
              records.stream()
                  // RFC 2782: a target of "." means that the service is not available.
                  .filter(srv -> srv.port() > 0 && !srv.target().isEmpty())
                  .map(srv -> new HostPort(srv.target(), srv.port()))
                  .limit(SourceAnswer.MAX_ADDRESSES + 1)
                  .map(target -> resolve(vertx, target))
                  .toList();
          return Future.all(targets).map(all -> all.<HostPort>list());
        });
  }

  /**
   * Connections use the system's resolver, which may not know the names of configured servers. A
   * target that those servers don't resolve is left to it.
   */
  private Future<HostPort> resolve(Vertx vertx, HostPort target) {
    if (servers.configured().isEmpty()) {
      return Future.succeededFuture(target);
    }
    return servers
        .anyAddress(vertx, target.host())
        .map(host -> new HostPort(host.orElse(target.host()), target.port()))
        .otherwise(target);
  }

  @Override
  public String toString() {
    return name;
  }
}
