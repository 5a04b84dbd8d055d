package io.quorate.gateway.server;

import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.routing.CatalogWatcher;
import io.quorate.internal.v1.GatewayLoad;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.runtime.settings.SoftwareVersion;

/** Reads how full this gateway is, for its metrics and its reports. Thread-safe. */
record LoadGauge(
    LiveConfig<GatewayConfig> config,
    PortGuard guard,
    GatewayMetrics metrics,
    HealthProbes health,
    CatalogWatcher catalog,
    int maxWatches) {

  GatewayLoad read() {
    GatewayConfig.Limits limits = config.get().limits();
    return GatewayLoad.newBuilder()
        .setVersion(SoftwareVersion.current())
        .setPhase(health.isLeaving() ? GatewayLoad.Phase.DRAINING : GatewayLoad.Phase.SERVING)
        .setConnections(guard.connections())
        .setWaitingConnections(guard.waiting())
        .setMaxConnections(limits.maxConnections())
        .setWatches(metrics.openWatches())
        .setMaxWatches(maxWatches)
        .setAdmitsUnknownMachines(config.get().upstream().machines().admitsUnknown())
        .setCertificateRefusal(health.certificateRefusal())
        .setSettingsRejection(config.rejection())
        .setLease(catalog.lease())
        .build();
  }
}
