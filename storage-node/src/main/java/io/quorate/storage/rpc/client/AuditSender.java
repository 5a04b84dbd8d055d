package io.quorate.storage.rpc.client;

import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.GrpcRequests;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.identity.ClusterKey;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Sends audit events to the leader of {@code meta}. After a failure, the next call goes to the next
 * candidate. Thread-safe.
 */
public final class AuditSender {
  private static final long TIMEOUT_MS = 5_000;

  private final GrpcClient client;
  private final String secret;
  private final Supplier<List<SocketAddress>> candidates;
  private final AtomicInteger turn = new AtomicInteger();

  /** Creates a sender to the candidates for the leader, of which the likeliest is first. */
  public AuditSender(
      Vertx vertx,
      HttpClientOptions http,
      String secret,
      Supplier<List<SocketAddress>> candidates) {
    this.client = GrpcClient.client(vertx, http);
    this.secret = secret;
    this.candidates = candidates;
  }

  public Future<?> send(List<AuditEvent> events) {
    List<SocketAddress> nodes = candidates.get();
    if (nodes.isEmpty()) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.error("no node of meta is known"));
    }
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getRecordEventsBuilder().addAllEvents(events);
    SocketAddress to = nodes.get(Math.floorMod(turn.get(), nodes.size()));
    return GrpcRequests.inTime(client.request(to, Methods.CATALOG_CHANGE.client()))
        .compose(
            request -> {
              request.headers().set(ClusterKey.HEADER, secret);
              request.timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
              return request
                  .send(change.build())
                  .compose(response -> response.last())
                  .timeout(2 * TIMEOUT_MS, TimeUnit.MILLISECONDS);
            })
        .onFailure(error -> turn.incrementAndGet());
  }
}
