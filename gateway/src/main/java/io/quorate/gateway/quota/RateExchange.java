package io.quorate.gateway.quota;

import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.settings.GatewaySettings;
import io.quorate.internal.v1.GatewayLoad;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.internal.v1.TenantDemand;
import io.quorate.proto.time.AlignedTimer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides tenants' rate limits between gateways: reports this gateway's demand to the catalog's
 * leader every second, and applies the shares in the reply. Without a reply the shares stay. The
 * same calls carry the gateway's load, and requests about settings. On one event loop of the
 * process.
 */
public final class RateExchange {
  private static final Logger log = LoggerFactory.getLogger(RateExchange.class);

  private static final long EVERY_MS = 1_000;

  /** Tenants in one request. */
  private static final int MAX_TENANTS = 1_000;

  /** How long a shutdown waits for the reply to the last report. */
  private static final long LAST_REPORT_MS = 250;

  private final TenantMeters meters;
  private final CatalogClient catalog;
  private final GatewaySettings settings;
  private final Supplier<GatewayLoad> load;
  private final Vertx vertx;
  private final long timer;
  private long reportedAtNanos = System.nanoTime();
  private int inFlight;
  private boolean isHeard = true;

  /** Starts the periodic reports on the calling event loop. */
  public RateExchange(
      Vertx vertx,
      TenantMeters meters,
      CatalogClient catalog,
      GatewaySettings settings,
      Supplier<GatewayLoad> load) {
    this.load = load;
    this.settings = settings;
    this.vertx = vertx;
    this.meters = meters;
    this.catalog = catalog;
    this.timer = AlignedTimer.setPeriodic(vertx, EVERY_MS, _ -> tick());
  }

  /**
   * Stops the reports with a last one, by which operators can tell a shutdown from a crash. Call it
   * before closing the catalog client.
   */
  public Future<Void> close() {
    vertx.cancelTimer(timer);
    ShareRequest last =
        settings
            .addTo(ShareRequest.newBuilder())
            .setLoad(load.get().toBuilder().setPhase(GatewayLoad.Phase.STOPPED))
            .build();
    return Future.succeededFuture(last)
        .compose(catalog::share)
        .timeout(LAST_REPORT_MS, TimeUnit.MILLISECONDS)
        .onFailure(failure -> log.debug("the last report got no reply", failure))
        .otherwiseEmpty()
        .mapEmpty();
  }

  private void tick() {
    if (inFlight > 0) {
      return;
    }
    List<TenantDemand> demands = meters.demands();
    long nowNanos = System.nanoTime();
    long intervalMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - reportedAtNanos);
    reportedAtNanos = nowNanos;
    int from = 0;
    do {
      int to = Math.min(demands.size(), from + MAX_TENANTS);
      report(demands.subList(from, to), from == 0 ? intervalMs : 0);
      from = to;
    } while (from < demands.size());
  }

  private void report(List<TenantDemand> demands, long intervalMs) {
    ShareRequest request =
        settings
            .addTo(ShareRequest.newBuilder())
            .setIntervalMs(intervalMs)
            .setLoad(load.get())
            .addAllTenants(demands)
            .build();
    inFlight++;
    Future.succeededFuture(request)
        .compose(catalog::share)
        .onComplete(
            reply -> {
              inFlight--;
              isHeard = true;
              meters.shares(demands, reply);
              settings.forwarded(reply.getSettingsRequestsMap());
            },
            failure -> {
              inFlight--;
              if (isHeard) {
                log.info(
                    "rate-limit coordinator unreachable, keeping current limits error={}",
                    failure.getMessage());
              }
              isHeard = false;
            });
  }
}
