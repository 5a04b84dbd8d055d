package io.quorate.storage.control.catalog;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.proto.catalog.CatalogDeltas;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.ServedCall;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * {@code Catalog/Watch}: sends the whole catalog, and then its changes. A slow watcher has at most
 * one pending view, always the newest. Thread-safe.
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
    private @Nullable Runnable unsubscribe;
    private @Nullable CatalogView pending;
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
      acceptsDeltas = request.getAcceptsDeltas();
      sentRecoveredAtMs = request.getKnownRecoveredAtMs();
      sentRevision = request.getKnownRevision();
      // Send the headers now, so that the caller sees the stream open before the first update.
      grpc.response().writeHead();
      unsubscribe = feed.subscribe(view -> context.runOnContext(ignored -> offer(view)));
    }

    private void offer(CatalogView view) {
      pending = view;
      proceed();
    }

    @Override
    protected void proceed() {
      CatalogView view = pending;
      if (hasEnded() || view == null || grpc.response().writeQueueFull()) {
        return;
      }
      pending = null;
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
          ignored -> fail(GrpcFailure.of(ErrorCode.UNAVAILABLE, "the node is shutting down")));
    }

    @Override
    public boolean end() {
      if (!super.end()) {
        return false;
      }
      watchers.remove(this);
      if (unsubscribe != null) {
        unsubscribe.run();
      }
      return true;
    }
  }
}
