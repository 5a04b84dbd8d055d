package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.ClusterRequests.GetMetrics;
import io.quorate.client.admin.MetricsInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.NodeFanOut;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.MetricsReply;
import io.quorate.internal.v1.MetricsRequest;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.metrics.MetricsHistory;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Merges the in-memory metrics history of the nodes and this gateway onto one time axis.
 *
 * @param own this gateway's history
 */
public record MetricsActions(
    CatalogSource catalogs, NodeClient nodes, MetricsHistory own, Clock clock) {
  private static final String DEFAULT_RANGE = "15m";

  /** About as many points as a chart can show. */
  private static final long POINTS = 360;

  private static final String GATEWAY = "gateway";

  /** Charts show no more significant digits than this. */
  private static final MathContext DIGITS = new MathContext(4);

  public void mount(ActionRoutes routes) {
    routes.serve(GetMetrics.class, call -> metrics(call.request().range()));
  }

  private Future<MetricsInfo> metrics(@Nullable String range) {
    long rangeMs =
        Math.min(
            MetricsHistory.MAX_RANGE_MS,
            TimeSpan.parseMs(Objects.requireNonNullElse(range, DEFAULT_RANGE)).orElseThrow());
    long steps = 1 + rangeMs / (MetricsHistory.STEP_MS * POINTS);
    long stepMs = steps * MetricsHistory.STEP_MS;
    long fromMs = (clock.millis() - rangeMs) / stepMs * stepMs;
    MetricsRequest request =
        MetricsRequest.newBuilder().setFromMs(fromMs).setStepMs(stepMs).build();
    List<MetricsInfo.Series> series = new ArrayList<>();
    add(GATEWAY, own.read(fromMs, stepMs), fromMs, series);
    return NodeFanOut.askAll(catalogs, nodes, Methods.NODE_METRICS, request)
        .map(
            replies -> {
              replies.forEach((id, reply) -> add(id, reply, fromMs, series));
              series.sort(Comparator.comparing(MetricsInfo.Series::source));
              return new MetricsInfo(
                  Timestamps.of(fromMs),
                  stepMs,
                  series,
                  Memberships.nodeIds(catalogs.current()).stream()
                      .filter(id -> !replies.containsKey(id))
                      .toList(),
                  Timestamps.orNull(own.scrapedAtMs()));
            });
  }

  private static void add(
      String source, MetricsReply reply, long fromMs, List<MetricsInfo.Series> series) {
    // A recently started process's series begins later; one with a skewed clock is left out.
    long late = Math.max(0, (reply.getFirstMs() - fromMs) / Math.max(1, reply.getStepMs()));
    if (late > 2 * POINTS) {
      return;
    }
    for (MetricsReply.Series one : reply.getSeriesList()) {
      List<@Nullable Double> values = new ArrayList<>(Collections.nCopies((int) late, null));
      one.getValuesList().forEach(value -> values.add(rounded((double) value)));
      series.add(new MetricsInfo.Series(source, one.getName(), values));
    }
  }

  private static @Nullable Double rounded(double value) {
    if (!Double.isFinite(value)) {
      return null;
    }
    return new BigDecimal(value).round(DIGITS).doubleValue();
  }
}
