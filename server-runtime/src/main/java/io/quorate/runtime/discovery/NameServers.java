package io.quorate.runtime.discovery;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.resolver.dns.DefaultDnsServerAddressStreamProvider;
import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsClientOptions;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The DNS servers that discovery queries, in order until one has records. Nothing is cached, so a
 * late record is seen at the next lookup.
 *
 * <p>A server that has records is queried again over TCP, because Consul cuts its UDP answers to
 * three records without marking them. If it has no TCP, its UDP answer counts.
 *
 * @param configured empty: those of the system
 */
record NameServers(List<HostPort> configured) {
  private static final Logger LOG = LoggerFactory.getLogger(NameServers.class);
  private static final long TIMEOUT_MS = 2_000;

  /** The data of an SRV record. The target has no final dot, so the root is empty. */
  record Service(String target, int port) {
    static Service of(@Nullable String target, int port) {
      return new Service(target == null ? "" : target.replaceFirst("\\.$", ""), port);
    }

    static Service decode(ByteBuf data) {
      // The priority and the weight come first.
      int port = data.skipBytes(4).readUnsignedShort();
      return of(DefaultDnsRecordDecoder.decodeName(data), port);
    }
  }

  Future<List<Service>> services(Vertx vertx, String name) {
    return query(
        vertx,
        client ->
            client
                .resolveSRV(name)
                .map(all -> all.stream().map(srv -> Service.of(srv.target(), srv.port())).toList()),
        new TcpDnsQuery<>(name, DnsRecordType.SRV, Service::decode));
  }

  /** The A records of a name, followed by its AAAA records. */
  Future<List<String>> addresses(Vertx vertx, String name) {
    return ofBothFamilies(
        query(
            vertx,
            client -> client.resolveA(name),
            new TcpDnsQuery<>(name, DnsRecordType.A, NameServers::decodeAddress)),
        query(
            vertx,
            client -> client.resolveAAAA(name),
            new TcpDnsQuery<>(name, DnsRecordType.AAAA, NameServers::decodeAddress)));
  }

  /** One address of a name, for which UDP is enough. */
  Future<Optional<String>> anyAddress(Vertx vertx, String name) {
    return ofBothFamilies(
            query(vertx, client -> client.resolveA(name), null),
            query(vertx, client -> client.resolveAAAA(name), null))
        .map(hosts -> hosts.stream().findFirst());
  }

  private static String decodeAddress(ByteBuf data) {
    try {
      return InetAddress.getByAddress(ByteBufUtil.getBytes(data)).getHostAddress();
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Future<List<String>> ofBothFamilies(
      Future<List<String>> v4, Future<List<String>> v6) {
    return Future.join(v4, v6)
        .transform(both -> {
          // Some servers fail the query for a type that the name does not have.
          List<String> found =
              Stream.of(v4, v6)
                  .filter(Future::succeeded)
                  .flatMap(one -> one.result().stream())
                  .toList();
          return found.isEmpty() ? v4 : Future.succeededFuture(found);
        });
  }

  private <T> Future<List<T>> query(
      Vertx vertx, Function<DnsClient, Future<List<T>>> udp, @Nullable TcpDnsQuery<T> tcp) {
    Future<List<T>> records = Future.succeededFuture(List.of());
    for (HostPort server : configured.isEmpty() ? ofSystem() : configured) {
      records =
          records.transform(last ->
              last.succeeded() && !last.result().isEmpty()
                  ? Future.succeededFuture(last.result())
                  : queryAt(vertx, server, udp)
                      .compose(some -> complete(vertx, server, some, tcp)));
    }
    return records;
  }

  private static <T> Future<List<T>> complete(
      Vertx vertx, HostPort server, List<T> some, @Nullable TcpDnsQuery<T> tcp) {
    if (tcp == null || some.isEmpty()) {
      return Future.succeededFuture(some);
    }
    return tcp.send(vertx, server)
        .map(all -> Stream.concat(some.stream(), all.stream()).distinct().toList())
        .onFailure(error ->
            LOG.debug("DNS query over TCP failed, using the UDP answer server={}", server, error))
        .otherwise(some);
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
