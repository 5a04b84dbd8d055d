package io.quorate.storage.rpc.client;

import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Sends audit events to the leader of {@code meta}. After a failure, the next call goes to the next
 * candidate. Thread-safe.
 */
public final class AuditSender {
  private static final long TIMEOUT_MS = 5_000;

  private final PeerClient client;
  private final Supplier<List<SocketAddress>> candidates;
  private final AtomicInteger failures = new AtomicInteger();

  /** Creates a sender to the candidates for the leader, of which the likeliest is first. */
  public AuditSender(PeerClient client, Supplier<List<SocketAddress>> candidates) {
    this.client = client;
    this.candidates = candidates;
  }

  public Future<?> send(List<AuditEvent> events) {
    List<SocketAddress> nodes = candidates.get();
    if (nodes.isEmpty()) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.error("no node of meta is known"));
    }
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getRecordEventsBuilder().addAllEvents(events);
    SocketAddress to = nodes.get(Math.floorMod(failures.get(), nodes.size()));
    return client
        .call(to, Methods.CATALOG_CHANGE, change.build(), TIMEOUT_MS)
        .onFailure(error -> failures.incrementAndGet());
  }
}
