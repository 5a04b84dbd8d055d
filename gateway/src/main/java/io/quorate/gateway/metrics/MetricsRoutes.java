package io.quorate.gateway.metrics;

import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.gateway.http.RouteModule;
import io.quorate.runtime.metrics.MetricsHistory;
import io.quorate.runtime.metrics.ProcessMeters;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code /metrics} in Prometheus text, for the metrics port only: it has no authentication. Owns
 * the process's registry. Thread-safe; one per process.
 */
public final class MetricsRoutes implements RouteModule {
  private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

  private static final Logger LOG = LoggerFactory.getLogger(MetricsRoutes.class);

  private final Vertx vertx;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics gc = new JvmGcMetrics();
  private final GatewayMetrics metrics = new GatewayMetrics(registry);

  private final GatewayHistory history = new GatewayHistory(metrics);

  public MetricsRoutes(Vertx vertx) {
    this.vertx = vertx;
    ProcessMeters.bindJvm(registry, gc);
    sample();
    var _ = vertx.setPeriodic(MetricsHistory.STEP_MS, timer -> sample());
  }

  private void sample() {
    vertx
        .executeBlocking(Executors.callable(history::sample), false)
        .onFailure(error -> LOG.warn("the metrics could not be sampled", error));
  }

  /** The in-memory metrics history of this process. */
  public GatewayHistory history() {
    return history;
  }

  /** The meters that the rest of the gateway records into. */
  public GatewayMetrics metrics() {
    return metrics;
  }

  @Override
  public void mount(Router router) {
    router.get("/metrics").handler(this::scrape);
  }

  /** Off the event loop: a scrape reads the file system and walks every meter. */
  private void scrape(RoutingContext context) {
    history.scraped();
    vertx
        .executeBlocking(registry::scrape, false)
        .onSuccess(text ->
            context
                .response()
                .putHeader(HttpHeaders.CONTENT_TYPE, TEXT)
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
                .end(text))
        .onFailure(context::fail);
  }
}
