package io.quorate.storage.control.catalog;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.model.catalog.CatalogDeltas;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.ServedCall;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * {@code Catalog/Watch}: sends the whole catalog, and then its changes and its age. A slow watcher
 * gets only the newest view. Thread-safe.
 */
final class CatalogWatchers {
  private final CatalogFeed feed;
  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();

  CatalogWatchers(CatalogFeed feed) {
    this.feed = feed;
  }

  void bind(GrpcServer server) {
    server.callHandler(Methods.CATALOG_WATCH.server(), call -> new Watcher(call).openStream());
  }

  /** Ends all streams, so that watchers go to another node. */
  void close() {
    watchers.forEach(Watcher::shutDown);
  }

  /** One stream; all its fields belong to its event loop. */
  private final class Watcher extends ServedCall<WatchCatalogRequest, CatalogView> {
    private final List<Runnable> subscriptions = new ArrayList<>();
    private boolean isPending;
    private long requestedAtNanos;
    private boolean acceptsConfirmations;
    private long sentRevision;
    private long sentRecoveredAtMs;
    private boolean acceptsDeltas;
    private CatalogDeltas deltas = new CatalogDeltas(null);

    Watcher(GrpcServerRequest<WatchCatalogRequest, CatalogView> call) {
      super(call);
    }

    @Override
    protected void start(WatchCatalogRequest request) {
      watchers.add(this);
      requestedAtNanos = System.nanoTime();
      acceptsConfirmations = request.getAcceptsConfirmations();
      acceptsDeltas = request.getAcceptsDeltas();
      sentRecoveredAtMs = request.getKnownRecoveredAtMs();
      sentRevision = request.getKnownRevision();
      // Send the headers now, so that the caller sees the stream open before the first update.
      grpc.response().writeHead();
      subscriptions.add(feed.subscribe(view -> wake()));
      if (acceptsConfirmations) {
        subscriptions.add(feed.onConfirmed(this::wake));
      }
    }

    private void wake() {
      context.runOnContext(_ -> {
        isPending = true;
        proceed();
      });
    }

    @Override
    protected void proceed() {
      if (hasEnded() || !isPending || grpc.response().writeQueueFull()) {
        return;
      }
      isPending = false;
      // The age is read first, so that it is not that of a later view.
      CatalogView confirmation = feed.age().message(requestedAtNanos);
      CatalogView view = feed.require();
      if (feed.hasForeignKeys(view)) {
        fail(GrpcFailure.of(ErrorCode.UNAVAILABLE, CatalogFeed.FOREIGN_KEYS));
        return;
      }
      send(view);
      if (acceptsConfirmations) {
        grpc.response().write(confirmation);
      }
    }

    private void send(CatalogView view) {
      // After a recovery of "meta", a newer view may have a lower revision.
      long recoveredAtMs = view.getCluster().getRecoveredAtMs();
      if (view.getRevision() != sentRevision
          || (acceptsDeltas && recoveredAtMs != sentRecoveredAtMs)) {
        sentRecoveredAtMs = recoveredAtMs;
        sentRevision = view.getRevision();
        grpc.response().write(acceptsDeltas ? deltas.encode(view) : view);
      } else {
        deltas = new CatalogDeltas(view);
      }
    }

    private void shutDown() {
      context.runOnContext(
          _ -> fail(GrpcFailure.of(ErrorCode.UNAVAILABLE, "the node is shutting down")));
    }

    @Override
    public boolean end() {
      if (!super.end()) {
        return false;
      }
      watchers.remove(this);
      subscriptions.forEach(Runnable::run);
      return true;
    }
  }
}
