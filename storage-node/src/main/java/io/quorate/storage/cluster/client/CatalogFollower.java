package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.proto.catalog.CatalogDeltas;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the catalog at another node while this node can't read it from a local replica of {@code
 * meta}. Each retry goes to the next node. Pings detect a dead connection, and a stream without
 * updates is closed after a while, since the other node may be stale too. Runs on one event loop.
 */
public final class CatalogFollower {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogFollower.class);
  private static final long RETRY_MS = 500;
  private static final long PING_MS = 2_000;
  private static final int MAX_MISSED_PINGS = 3;
  private static final int MAX_IDLE_PINGS = 5;

  private final Vertx vertx;
  private final Context context;
  private final PeerClient client;
  private final CatalogFeed feed;
  private final BooleanSupplier isNeeded;
  private final Supplier<List<SocketAddress>> nodes;
  private int attempts;
  private @Nullable GrpcClientRequest<WatchCatalogRequest, CatalogView> stream;
  private int missedPings;
  private int idlePings;
  private boolean closed;

  /** The last view that any stream has sent. */
  private @Nullable CatalogView received;

  /**
   * @param isNeeded false while the catalog is read from a replica of this node
   * @param nodes where to watch, without this node
   */
  public CatalogFollower(
      Vertx vertx,
      PeerClient client,
      CatalogFeed feed,
      BooleanSupplier isNeeded,
      Supplier<List<SocketAddress>> nodes) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.client = client;
    this.feed = feed;
    this.isNeeded = isNeeded;
    this.nodes = nodes;
  }

  public void start() {
    context.runOnContext(
        ignored -> {
          vertx.setPeriodic(PING_MS, id -> ping());
          next(0);
        });
  }

  public void stop() {
    context.runOnContext(
        ignored -> {
          closed = true;
          end();
          client.close().onFailure(error -> LOG.debug("the catalog's client", error));
        });
  }

  private void next(long delayMs) {
    if (!closed) {
      vertx.setTimer(Math.max(1, delayMs), id -> connect());
    }
  }

  private void connect() {
    List<SocketAddress> addresses = nodes.get();
    if (closed) {
      return;
    }
    if (!isNeeded.getAsBoolean() || addresses.isEmpty()) {
      next(RETRY_MS);
      return;
    }
    SocketAddress address = addresses.get(Math.floorMod(attempts++, addresses.size()));
    client
        .open(address, Methods.CATALOG_WATCH)
        .onSuccess(request -> watch(address, request))
        .onFailure(error -> lost(address, error.getMessage()));
  }

  private void watch(
      SocketAddress address, GrpcClientRequest<WatchCatalogRequest, CatalogView> request) {
    stream = request;
    missedPings = 0;
    idlePings = 0;

    Consumer<String> ended =
        why -> {
          if (stream == request) {
            stream = null;
            lost(address, why);
          }
        };
    CatalogDeltas deltas = new CatalogDeltas(received);
    request.response().onSuccess(response -> receive(response, deltas, ended));
    request.response().onFailure(error -> ended.accept(String.valueOf(error.getMessage())));
    request.end(deltas.request());
  }

  private void receive(
      GrpcClientResponse<?, CatalogView> response, CatalogDeltas deltas, Consumer<String> ended) {
    response.handler(
        message -> {
          idlePings = 0;
          try {
            received = deltas.decode(message);
          } catch (IllegalArgumentException e) {
            LOG.warn("reading the whole catalog again error={}", e.getMessage());
            received = null;
            idlePings = MAX_IDLE_PINGS; // The next ping replaces the stream.
            return;
          }
          feed.publish(received);
        });
    response.errorHandler(error -> ended.accept(error.toString()));
    response.exceptionHandler(error -> ended.accept(String.valueOf(error.getMessage())));
    response.endHandler(end -> ended.accept(String.valueOf(response.status())));
  }

  private void lost(SocketAddress address, @Nullable String why) {
    LOG.debug("the catalog of {} is not watched any more: {}", address, why);
    next(RETRY_MS);
  }

  private void ping() {
    GrpcClientRequest<WatchCatalogRequest, CatalogView> open = stream;
    if (open == null) {
      return;
    }
    boolean isIdle = ++idlePings > MAX_IDLE_PINGS;
    if (!isNeeded.getAsBoolean() || ++missedPings > MAX_MISSED_PINGS || isIdle) {
      end();
      next(RETRY_MS);
      return;
    }
    open.connection().ping(Buffer.buffer(new byte[8])).onSuccess(pong -> missedPings = 0);
  }

  private void end() {
    GrpcClientRequest<WatchCatalogRequest, CatalogView> open = stream;
    stream = null;
    if (open != null) {
      open.cancel();
    }
  }
}
