package io.quorate.proto.rpc;

import io.netty.resolver.dns.DefaultDnsServerAddressStreamProvider;
import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.SrvRecord;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Node discovery by DNS SRV records, such as Consul and Kubernetes serve. Never blocks: callers get
 * the result of the last lookup while the next one is in flight, and try the nodes one by one
 * anyway. Thread-safe.
 */
public final class ServiceRecords {
  private static final Logger log = LoggerFactory.getLogger(ServiceRecords.class);

  private static final long LOOKUP_NANOS = 1_000_000_000L;

  /** One client per system name server. */
  private final List<DnsClient> clients;

  private final Map<String, Found> byName = new ConcurrentHashMap<>();

  private record Found(long lookedUpNanos, List<HostPort> addresses) {}

  public ServiceRecords(Vertx vertx) {
    this(vertx, DefaultDnsServerAddressStreamProvider.defaultAddressList());
  }

  ServiceRecords(Vertx vertx, List<InetSocketAddress> nameServers) {
    this.clients =
        nameServers.stream()
            .map(server -> vertx.createDnsClient(server.getPort(), server.getHostString()))
            .toList();
  }

  /** Replaces each SRV name ({@link HostPort#isService}) with the addresses of its records. */
  public List<HostPort> resolve(List<HostPort> addresses) {
    return addresses.stream()
        .flatMap(address -> address.isService() ? of(address.host()) : Stream.of(address))
        .toList();
  }

  private Stream<HostPort> of(String name) {
    long now = System.nanoTime();
    Found found =
        byName.compute(
            name,
            (ignored, last) -> {
              if (last != null && now - last.lookedUpNanos() < LOOKUP_NANOS) {
                return last;
              }
              lookUp(name, 0)
                  .onSuccess(addresses -> byName.put(name, new Found(now, addresses)))
                  .onFailure(e -> log.warn("no SRV records of {}: {}", name, e.toString()));
              return new Found(now, last == null ? List.of() : last.addresses());
            });
    return found.addresses().stream();
  }

  /** Queries the name servers in order until one succeeds. */
  private Future<List<HostPort>> lookUp(String name, int server) {
    Future<List<SrvRecord>> found = clients.get(server).resolveSRV(name);
    return server + 1 < clients.size()
        ? found.map(ServiceRecords::addresses).recover(error -> lookUp(name, server + 1))
        : found.map(ServiceRecords::addresses);
  }

  private static List<HostPort> addresses(List<SrvRecord> records) {
    return records.stream()
        // RFC 2782: a target of "." means that the service is not available.
        .filter(srv -> srv.port() > 0 && !srv.target().matches("\\.?"))
        .map(srv -> new HostPort(srv.target().replaceFirst("\\.$", ""), srv.port()))
        .toList();
  }
}
