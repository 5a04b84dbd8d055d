package io.quorate.gateway.admin.health;

import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.http.JsonResponse;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.util.List;
import java.util.function.Supplier;

/**
 * {@code /health} on the metrics port, which has no authentication: the cluster's health while the
 * catalog has no quorum and nobody can sign in to see it. Thread-safe; one per process.
 */
public final class OperatorHealth implements RouteModule {
  private final Vertx vertx;
  private final ClusterProbe probe;
  private volatile Supplier<Future<ClusterView>> views =
      () -> Future.failedFuture(ErrorCode.UNAVAILABLE.error("not started yet"));

  public OperatorHealth(Vertx vertx, ClusterProbe probe) {
    this.vertx = vertx;
    this.probe = probe;
  }

  /** Probes through the current event loop's connections from now on. */
  public void connect(CatalogSource catalogs, NodeClient nodes) {
    Context loop = vertx.getOrCreateContext();
    views =
        () -> {
          Promise<ClusterView> view = Promise.promise();
          loop.runOnContext(here -> probe.view(catalogs, nodes).onComplete(view));
          return view.future()
              .recover(failure -> Future.failedFuture(explained(failure, catalogs)));
        };
  }

  /** Without a catalog, the nodes' own reasons are all that is known about the cluster. */
  private static Throwable explained(Throwable failure, CatalogSource catalogs) {
    List<String> refusals = catalogs.refusals();
    return refusals.isEmpty()
        ? failure
        : ErrorCode.UNAVAILABLE.error(
            "this gateway has no catalog. " + String.join(". ", refusals), failure);
  }

  @Override
  public void mount(Router router) {
    router
        .get("/health")
        .handler(context -> {
          Context own = vertx.getOrCreateContext();
          views
              .get()
              .onComplete(view ->
                  own.runOnContext(here -> {
                    if (view.succeeded()) {
                      JsonResponse.send(
                          context, 200, ActionRoutes.json(PublicHealth.of(view.result().health())));
                    } else {
                      context.fail(view.cause());
                    }
                  }));
        });
  }
}
