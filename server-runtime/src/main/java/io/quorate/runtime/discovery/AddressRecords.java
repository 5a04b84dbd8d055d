package io.quorate.runtime.discovery;

import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/** All A and AAAA records of a DNS name, each with the same port. */
record AddressRecords(HostPort name, NameServers servers) implements NodeSource {
  static final String PREFIX = "dns+";

  @Override
  public Future<List<HostPort>> lookUp(Vertx vertx) {
    return servers
        .addresses(vertx, name.host())
        .map(hosts -> hosts.stream().map(host -> new HostPort(host, name.port())).toList());
  }

  @Override
  public String toString() {
    return PREFIX + name;
  }
}
