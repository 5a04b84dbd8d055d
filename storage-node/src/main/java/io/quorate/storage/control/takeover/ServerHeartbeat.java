package io.quorate.storage.control.takeover;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.ServerList;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.takeover.ClusterFiles;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.catalog.StoredCatalog;
import io.quorate.storage.data.group.Group;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the addresses of the cluster's servers in the backup store, at the leader of {@code meta}.
 * It writes them when they change, and otherwise as a heartbeat. For one thread, which it blocks.
 */
final class ServerHeartbeat {
  private static final Logger LOG = LoggerFactory.getLogger(ServerHeartbeat.class);

  private final ClusterFiles files;
  private final LongSupplier nowMs;
  private Set<String> addresses = Set.of();
  private long readRevision = -1;
  private long dueNanos = System.nanoTime();
  private boolean isFailing;

  ServerHeartbeat(ClusterFiles files, LongSupplier nowMs) {
    this.files = files;
    this.nowMs = nowMs;
  }

  /** To be called every second. */
  void tick(Group meta, CatalogView view) {
    boolean isDue = System.nanoTime() - dueNanos >= 0;
    // A machine's record is not in the view, and a node's arrives there a moment after its commit.
    long revision = meta.machine().position().revision() + view.getRevision();
    if (revision != readRevision || isDue) {
      Set<String> current = addresses(meta, view);
      isDue |= !current.equals(addresses);
      addresses = current;
      readRevision = revision;
    }
    if (isDue) {
      write(view.getCluster().getClusterId());
    }
  }

  private void write(String clusterId) {
    long beganNanos = System.nanoTime();
    try {
      files.write(
          ServerList.newBuilder()
              .setClusterId(clusterId)
              .setAtMs(nowMs.getAsLong())
              .addAllAddresses(addresses)
              .build());
      isFailing = false;
    } catch (QuorateException e) {
      if (!isFailing) {
        LOG.warn("list of servers not written to the backup store, retrying error={}", e.detail());
      }
      isFailing = true;
    }
    dueNanos =
        beganNanos + (isFailing ? Takeovers.POLL_INTERVAL : Takeovers.HEARTBEAT_INTERVAL).toNanos();
  }

  private static Set<String> addresses(Group meta, CatalogView view) {
    Set<String> all = new TreeSet<>();
    view.getNodesList().forEach(node -> all.add(node.getAddress()));
    List<CatalogRecord> machines =
        meta.readOwnLocally(keys ->
            new StoredCatalog(keys).list(CatalogKeys.MACHINES, "", CatalogTransaction.MAX_NODES));
    for (CatalogRecord record : machines) {
      try {
        MachineRecord machine = MachineRecord.parseFrom(record.value());
        all.add(machine.getNodeAddress());
        all.add(machine.getGatewayAddress());
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("the record " + record.key() + " is damaged", e);
      }
    }
    all.remove("");
    return all;
  }
}
