package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.model.catalog.CatalogDeltas;
import io.quorate.model.catalog.SourceRotation;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.time.OnDemandTimer;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the catalog at another node while this node can't read it from a local replica of {@code
 * meta}. Each retry goes to the next node. A node is also left when the catalog grows old, which
 * covers a dead connection and a node that is cut off. Runs on one event loop.
 */
public final class CatalogFollower {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogFollower.class);

  /** Checks to wait after a failure, before the next node is tried. */
  private static final int RETRY_CHECKS = 2;

  /**
   * Checks to wait for the first catalog, which no node has before the election in {@code meta}.
   */
  private static final int FIRST_CATALOG_CHECKS = 60;

  /** For when the reconciler, which calls {@link #wakeIfNeeded} more often, is blocked. */
  private static final long IDLE_CHECK_MS = 1_000;

  private final Vertx vertx;
  private final Context context;
  private final PeerClient client;
  private final CatalogFeed feed;
  private final BooleanSupplier isNeeded;
  private final Supplier<List<SocketAddress>> nodes;
  private final SourceRotation rotation;
  private final OnDemandTimer timer;
  private int attempts;
  private @Nullable Attempt attempt;
  private int pausedChecks;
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
    this.rotation = new SourceRotation(feed.age());
    this.timer =
        new OnDemandTimer(
            next -> vertx.setTimer(SourceRotation.CHECK_MS, id -> next.run()),
            () -> !closed && (attempt != null || isNeeded.getAsBoolean()),
            this::check);
  }

  public void start() {
    context.runOnContext(_ -> {
      AlignedTimer.setPeriodic(vertx, IDLE_CHECK_MS, id -> wakeIfNeeded());
      wake();
    });
  }

  /** Begins to watch if that has become necessary. For any thread. */
  public void wakeIfNeeded() {
    if (isNeeded.getAsBoolean()) {
      context.runOnContext(_ -> wake());
    }
  }

  private void wake() {
    if (!timer.isArmed()) {
      timer.arm();
      check();
    }
  }

  public void stop() {
    context.runOnContext(_ -> {
      closed = true;
      end();
      client.close().onFailure(error -> LOG.debug("the catalog's client", error));
    });
  }

  private void check() {
    Attempt open = attempt;
    if (closed || !isNeeded.getAsBoolean()) {
      end();
      return;
    }
    if (pausedChecks > 0) {
      pausedChecks--;
      return;
    }
    List<SocketAddress> addresses = nodes.get();
    if (!addresses.isEmpty() && (open == null || open.isOverdue(addresses.size()))) {
      end();
      Attempt next = new Attempt(addresses.get(Math.floorMod(attempts++, addresses.size())));
      attempt = next;
      timer.arm();
      rotation.connecting();
      client
          .open(next.address, Methods.CATALOG_WATCH)
          .onComplete(next::watch, error -> next.lost(error.getMessage()));
    }
  }

  private void end() {
    Attempt over = attempt;
    attempt = null;
    if (over != null && over.stream != null) {
      over.stream.cancel();
    }
  }

  /** One stream from one node, until it ends or is superseded. */
  private final class Attempt {
    private final SocketAddress address;
    private final CatalogDeltas deltas = new CatalogDeltas(received);
    private @Nullable GrpcClientRequest<WatchCatalogRequest, CatalogView> stream;
    private long requestedAtNanos;
    private int checks;

    Attempt(SocketAddress address) {
      this.address = address;
    }

    boolean isOverdue(int candidates) {
      return feed.current().isEmpty()
          ? ++checks > FIRST_CATALOG_CHECKS
          : rotation.shouldLeave(candidates);
    }

    void watch(GrpcClientRequest<WatchCatalogRequest, CatalogView> request) {
      if (attempt != this) {
        request.cancel();
        return;
      }
      stream = request;
      requestedAtNanos = System.nanoTime();
      request.response().onComplete(this::listen, error -> lost(error.getMessage()));
      request.end(deltas.request());
    }

    private void listen(GrpcClientResponse<?, CatalogView> response) {
      response.handler(this::receive);
      response.errorHandler(error -> lost(error.toString()));
      response.exceptionHandler(error -> lost(error.getMessage()));
      response.endHandler(end -> lost(String.valueOf(response.status())));
    }

    private void receive(CatalogView message) {
      if (attempt != this) {
        return;
      }
      if (message.hasConfirmation()) {
        rotation.replied();
        CatalogView view = received;
        if (view != null) {
          feed.age()
              .timeOf(message.getConfirmation(), requestedAtNanos)
              .ifPresent(
                  atNanos -> feed.confirm(view, atNanos, message.getConfirmation().getRevision()));
        }
        return;
      }
      try {
        received = deltas.decode(message);
      } catch (IllegalArgumentException e) {
        LOG.warn("reading the whole catalog again error={}", e.getMessage());
        received = null;
        end();
        return;
      }
      feed.publish(received);
    }

    void lost(@Nullable String why) {
      if (attempt == this) {
        LOG.debug("catalog stream ended node={} error={}", address, why);
        attempt = null;
        pausedChecks = RETRY_CHECKS;
      }
    }
  }
}
