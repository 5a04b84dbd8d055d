package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Calls the leader of {@code meta}. It goes by addresses, since a node that has no catalog yet may
 * know no node ids. Thread-safe.
 */
public final class MetaCalls {
  private static final long AUDIT_TIMEOUT_MS = 5_000;

  private final PeerClient client;
  private final Supplier<List<SocketAddress>> candidates;
  private final GroupLeaders leaders = new GroupLeaders();

  /** Creates a caller of the candidates for the leader, of which the likeliest is first. */
  public MetaCalls(PeerClient client, Supplier<List<SocketAddress>> candidates) {
    this.client = client;
    this.candidates = candidates;
  }

  /** Appends events to the audit log. */
  public Future<?> audit(List<AuditEvent> events) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getRecordEventsBuilder().addAllEvents(events);
    return call(Methods.CATALOG_CHANGE, to -> change.build(), AUDIT_TIMEOUT_MS);
  }

  /**
   * Calls the probable leader once. After a failure, the next call goes to the candidate that the
   * error names, or else to the next one.
   *
   * @param request builds the request for an address
   */
  <Q, R> Future<R> call(Method<Q, R> method, Function<String, Q> request, long timeoutMs) {
    List<SocketAddress> nodes = candidates.get();
    if (nodes.isEmpty()) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.error("no node of meta is known"));
    }
    List<String> addresses = nodes.stream().map(SocketAddress::toString).toList();
    String to = leaders.targetAmong(CatalogKeys.GROUP, addresses);
    return client
        .call(nodes.get(addresses.indexOf(to)), method, request.apply(to), timeoutMs)
        .andThen(
            reply -> leaders.ended(CatalogKeys.GROUP, to, reply.cause(), UnaryOperator.identity()));
  }
}
