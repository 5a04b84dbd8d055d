package io.quorate.storage.service.rates;

import io.quorate.internal.v1.GatewayLoad;
import io.quorate.internal.v1.KnownGateways;
import io.quorate.internal.v1.ShareRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The last report of each gateway, at the leader of {@code meta}. It is not replicated: a new
 * leader knows the running gateways after a few seconds, and never learns of those that were silent
 * before. Thread-safe.
 */
public final class GatewayRegistry {
  static final long SILENT_MS = TimeUnit.NANOSECONDS.toMillis(RateShares.GONE_NANOS);
  static final long LEARNING_MS = TimeUnit.NANOSECONDS.toMillis(RateShares.LEARNING_NANOS);

  /** How long a gateway is listed after its last report. */
  static final long LISTED_MS = 300_000;

  static final int MAX_GATEWAYS = 1_000;

  private record Report(KnownGateways.Gateway gateway, long atMs) {
    boolean isCurrent(long nowMs) {
      return nowMs - atMs <= SILENT_MS && gateway.getLoad().getPhase() != GatewayLoad.Phase.STOPPED;
    }
  }

  private final LongSupplier monotonicMs;

  /** By the id of a gateway's process, the oldest report first. */
  private final Map<String, Report> reports = new LinkedHashMap<>();

  private long lastReportAtMs;
  private long completeAtMs;

  public GatewayRegistry(LongSupplier monotonicMs) {
    this.monotonicMs = monotonicMs;
  }

  public synchronized void reported(ShareRequest request) {
    long nowMs = monotonicMs.getAsLong();
    if (isInterrupted(nowMs)) {
      completeAtMs = nowMs + LEARNING_MS;
    }
    lastReportAtMs = nowMs;
    String id = request.getGatewayId();
    KnownGateways.Gateway.Builder gateway =
        KnownGateways.Gateway.newBuilder()
            .setName(request.getGatewayName().isEmpty() ? id : request.getGatewayName());
    if (request.hasLoad()) {
      gateway.setLoad(request.getLoad());
    }
    reports.remove(id);
    reports.put(id, new Report(gateway.build(), nowMs));
    if (reports.size() > MAX_GATEWAYS) {
      reports.remove(reports.keySet().iterator().next());
    }
  }

  /** Lists the gateways. A process that has ended is left out once its successor reports. */
  public synchronized KnownGateways list() {
    long nowMs = monotonicMs.getAsLong();
    boolean isComplete = !isInterrupted(nowMs) && nowMs >= completeAtMs;
    reports.values().removeIf(report -> nowMs - report.atMs() > LISTED_MS);
    Map<String, Long> newestByName =
        reports.values().stream()
            .collect(
                Collectors.toMap(report -> report.gateway().getName(), Report::atMs, Math::max));
    KnownGateways.Builder known = KnownGateways.newBuilder().setComplete(isComplete);
    for (Report report : reports.values()) {
      boolean hasSuccessor =
          newestByName.getOrDefault(report.gateway().getName(), report.atMs()) > report.atMs();
      if (report.isCurrent(nowMs)) {
        known.addGateways(report.gateway());
      } else if (isComplete && !hasSuccessor) {
        known.addGateways(report.gateway().toBuilder().setSilentMs(nowMs - report.atMs()));
      }
    }
    return known.build();
  }

  /** When no gateway reports, they have most likely been reporting to another leader. */
  private boolean isInterrupted(long nowMs) {
    return reports.isEmpty() || nowMs - lastReportAtMs > SILENT_MS;
  }
}
