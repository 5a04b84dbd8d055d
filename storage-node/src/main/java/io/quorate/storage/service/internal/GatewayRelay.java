package io.quorate.storage.service.internal;

import io.quorate.internal.v1.GatewayReports;
import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SettingsRequest;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.proto.error.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Forwards requests about settings to the gateways, at the leader of {@code meta}.
 *
 * <p>Each gateway reports its rates once a second. The reply carries the pending requests, and a
 * later report carries the results. The calling gateway reports too, so the relay needs no timer.
 * Thread-safe.
 */
public final class GatewayRelay {
  /** A gateway without a report for this long counts as stopped. */
  static final long SILENT_MS = 5_000;

  /** A new leader has had a report of each gateway after this time. */
  static final long SETTLE_MS = 3_000;

  /** Below the deadline of the caller, which then still gets the other gateways' reports. */
  static final long DEADLINE_MS = 20_000;

  static final int MAX_PENDING = 16;

  private record Seen(String name, long atMs) {}

  /** The maps are by gateway id. {@code awaited} has the names of those that owe a report. */
  private record Forwarded(
      SettingsRequest request,
      long sinceMs,
      Map<String, String> awaited,
      Map<String, SettingsReport> reports,
      CompletableFuture<GatewayReports> result) {}

  private final LongSupplier monotonicMs;
  private final Map<String, Seen> gateways = new HashMap<>();
  private final Map<String, Forwarded> pending = new HashMap<>();
  private long settledAtMs;

  public GatewayRelay(LongSupplier monotonicMs) {
    this.monotonicMs = monotonicMs;
  }

  /** Completes with a report for each gateway but the caller. */
  synchronized CompletionStage<GatewayReports> forward(SettingsRequest request) {
    advance();
    if (pending.size() >= MAX_PENDING) {
      throw ErrorCode.OVERLOADED.error("too many requests for settings are pending; retry later");
    }
    Forwarded forwarded =
        new Forwarded(
            request,
            monotonicMs.getAsLong(),
            new HashMap<>(),
            new HashMap<>(),
            new CompletableFuture<>());
    pending.put(UUID.randomUUID().toString(), forwarded);
    advance();
    return forwarded.result();
  }

  /**
   * Takes the results in a gateway's report, and returns the requests that it still has to serve.
   */
  synchronized Map<String, SettingsRequest> exchange(ShareRequest report) {
    // An expired reload must not be delivered when this node leads again.
    advance();
    String gatewayId = report.getGatewayId();
    gateways.put(gatewayId, new Seen(report.getGatewayName(), monotonicMs.getAsLong()));
    report
        .getSettingsReportsMap()
        .forEach((id, result) ->
            Optional.ofNullable(pending.get(id))
                .ifPresent(forwarded -> forwarded.reports().put(gatewayId, result)));
    advance();
    Map<String, SettingsRequest> requests = new HashMap<>();
    pending.forEach((id, forwarded) -> {
      if (forwarded.awaited().containsKey(gatewayId)) {
        requests.put(id, forwarded.request());
      }
    });
    return requests;
  }

  private void advance() {
    long nowMs = monotonicMs.getAsLong();
    gateways.values().removeIf(seen -> nowMs - seen.atMs() > SILENT_MS);
    if (gateways.isEmpty()) {
      settledAtMs = nowMs + SETTLE_MS;
    }
    pending.values().removeIf(forwarded -> completeIfDue(forwarded, nowMs));
  }

  private boolean completeIfDue(Forwarded forwarded, long nowMs) {
    Map<String, String> awaited = forwarded.awaited();
    gateways.forEach((id, seen) -> awaited.put(id, seen.name()));
    awaited.remove(forwarded.request().getCallerId());
    awaited.keySet().removeAll(forwarded.reports().keySet());
    boolean mayGetMore =
        nowMs < settledAtMs
            || awaited.entrySet().stream()
                .anyMatch(gateway ->
                    gateways.containsKey(gateway.getKey()) && !gateway.getValue().isEmpty());
    if (mayGetMore && nowMs - forwarded.sinceMs() < DEADLINE_MS) {
      return false;
    }
    if (nowMs < settledAtMs) {
      forwarded
          .result()
          .completeExceptionally(
              ErrorCode.UNAVAILABLE.error("the gateways do not report to this node"));
      return true;
    }
    GatewayReports.Builder all =
        GatewayReports.newBuilder().addAllReports(forwarded.reports().values());
    awaited.forEach((id, name) -> {
      if (name.isEmpty()) {
        all.addReportsBuilder().setGatewayName(id).setUnreachable("it runs an earlier release");
      } else if (!wasRestarted(id, name)) {
        all.addReportsBuilder().setGatewayName(name).setUnreachable("it did not respond");
      }
    });
    forwarded.result().complete(all.build());
    return true;
  }

  private boolean wasRestarted(String gatewayId, String name) {
    return !gateways.containsKey(gatewayId)
        && gateways.values().stream().anyMatch(seen -> seen.name().equals(name));
  }
}
