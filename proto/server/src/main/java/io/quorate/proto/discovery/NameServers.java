package io.quorate.proto.discovery;

import io.netty.resolver.dns.DefaultDnsServerAddressStreamProvider;
import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsClientOptions;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The DNS servers that discovery queries, in order until one has records. Nothing is cached, so a
 * late record is seen at the next lookup.
 *
 * @param configured empty: those of the system
 */
record NameServers(List<HostPort> configured) {
  private static final long TIMEOUT_MS = 2_000;

  /** The A records of a name, followed by its AAAA records. */
  Future<List<String>> addresses(Vertx vertx, String name) {
    Future<List<String>> v4 = query(vertx, client -> client.resolveA(name));
    Future<List<String>> v6 = query(vertx, client -> client.resolveAAAA(name));
    return Future.join(v4, v6)
        .transform(
            both -> {
              // Some servers fail the query for a type that the name does not have.
              List<String> found =
                  Stream.of(v4, v6)
                      .filter(Future::succeeded)
                      .flatMap(one -> one.result().stream())
                      .toList();
              return found.isEmpty() ? v4 : Future.succeededFuture(found);
            });
  }

  <T> Future<List<T>> query(Vertx vertx, Function<DnsClient, Future<List<T>>> query) {
    Future<List<T>> records = Future.succeededFuture(List.of());
    for (HostPort server : configured.isEmpty() ? ofSystem() : configured) {
      records =
          records.transform(
              last ->
                  last.succeeded() && !last.result().isEmpty()
                      ? Future.succeededFuture(last.result())
                      : queryAt(vertx, server, query));
    }
    return records;
  }

  private static <T> Future<T> queryAt(
      Vertx vertx, HostPort server, Function<DnsClient, Future<T>> query) {
    DnsClient client =
        vertx.createDnsClient(
            new DnsClientOptions()
                .setHost(server.host())
                .setPort(server.port())
                .setQueryTimeout(TIMEOUT_MS));
    return Future.succeededFuture(client).compose(query).eventually(client::close);
  }

  private static List<HostPort> ofSystem() {
    return DefaultDnsServerAddressStreamProvider.defaultAddressList().stream()
        .map(server -> new HostPort(server.getHostString(), server.getPort()))
        .toList();
  }
}
