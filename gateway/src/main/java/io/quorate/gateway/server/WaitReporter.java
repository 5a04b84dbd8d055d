package io.quorate.gateway.server;

import io.quorate.gateway.metrics.QueueWaits;
import io.quorate.gateway.routing.CatalogWatcher;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.ReportWaitsRequest;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.AlignedTimer;
import io.vertx.core.Vertx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the gateway's {@link QueueWaits} to the nodes. A lost report is not repeated, since it only
 * lowers an average for a moment. On one event loop.
 */
record WaitReporter(QueueWaits waits, CatalogWatcher catalog, NodeClient nodes) {
  private static final Logger LOG = LoggerFactory.getLogger(WaitReporter.class);
  private static final long EVERY_MS = 1_000;

  void start(Vertx vertx) {
    AlignedTimer.setPeriodic(vertx, EVERY_MS, _ -> waits.drain().forEach(this::send));
  }

  private void send(String nodeId, ReportWaitsRequest report) {
    // Nodes without patient frames don't have this method either.
    if (catalog.table().hasPatientFrames()) {
      nodes
          .call(nodeId, Methods.NODE_REPORT_WAITS, report, EVERY_MS)
          .onFailure(error -> LOG.debug("waiting times not reported node={}", nodeId, error));
    }
  }
}
