package io.quorate.gateway.routing;

import io.quorate.proto.config.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Why nodes have rejected the catalog stream since one last served it.
 *
 * <p>The gateway is <em>orphaned</em> if a node belongs to another cluster, and a whole further
 * round over all nodes finds none of its own. One misplaced node therefore does not stop a gateway.
 * Changed on the watcher's event loop, and read on any thread.
 */
final class NodeRefusals {
  static final String ORPHANED =
      "this gateway's storage nodes now belong to another cluster. If the cluster was installed"
          + " again, restart the gateway; otherwise start the nodes with their own data directories";

  private static final Logger log = LoggerFactory.getLogger(NodeRefusals.class);

  private final Map<HostPort, String> byNode = new LinkedHashMap<>();
  private boolean sawAnotherCluster;
  private int attemptsSince;
  private volatile List<String> reasons = List.of();
  private volatile boolean isOrphaned;

  /** Records that a stream is about to be opened to one of these nodes. */
  void connecting(List<HostPort> candidates) {
    byNode.keySet().retainAll(candidates);
    if (sawAnotherCluster && !isOrphaned && ++attemptsSince >= candidates.size()) {
      isOrphaned = true;
      log.error("not ready: {} nodes={}", ORPHANED, reasons);
    }
  }

  void refused(HostPort node, String reason, boolean isOfAnotherCluster) {
    sawAnotherCluster |= isOfAnotherCluster;
    byNode.put(node, node + ": " + reason);
    reasons = List.copyOf(byNode.values());
  }

  /** Records that a node of the gateway's own cluster has sent a message. */
  void served() {
    if (isOrphaned) {
      log.info("a node of this gateway's cluster responds again");
    }
    byNode.clear();
    sawAnotherCluster = false;
    attemptsSince = 0;
    reasons = List.of();
    isOrphaned = false;
  }

  List<String> reasons() {
    return reasons;
  }

  boolean isOrphaned() {
    return isOrphaned;
  }
}
