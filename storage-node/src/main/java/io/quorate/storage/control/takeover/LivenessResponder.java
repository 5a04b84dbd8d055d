package io.quorate.storage.control.takeover;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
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
import io.quorate.storage.platform.finding.Findings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows in the backup store that the cluster runs, and where. Every node replies to liveness
 * requests, and the leader of {@code meta} writes the servers' addresses when they change, so an
 * idle cluster writes nothing. {@link #tick} is for one thread, which it blocks; the rest is
 * thread-safe.
 */
final class LivenessResponder {
  private static final Logger LOG = LoggerFactory.getLogger(LivenessResponder.class);

  private final ClusterFiles files;
  private final LongSupplier nowMs;
  private final AtomicReference<List<String>> requests = new AtomicReference<>(List.of());
  private Set<String> addresses = Set.of();
  private long readRevision = -1;

  /** What the list in the store depends on; empty until this leader has written or found it. */
  private List<Object> listed = List.of();

  private long retryNanos = System.nanoTime();
  private volatile @Nullable String failure;

  LivenessResponder(ClusterFiles files, LongSupplier nowMs) {
    this.files = files;
    this.nowMs = nowMs;
  }

  /** Sets the requests that the next tick replies to. */
  void offer(List<String> unanswered) {
    requests.set(unanswered);
  }

  /**
   * To be called every second.
   *
   * @param meta present if this node keeps the list
   */
  void tick(Optional<Group> meta, CatalogView view) {
    if (System.nanoTime() - retryNanos < 0) {
      return;
    }
    try {
      requests.getAndSet(List.of()).forEach(files::reply);
      meta.ifPresentOrElse(led -> list(led, view), () -> listed = List.of());
      failure = null;
    } catch (QuorateException e) {
      if (failure == null) {
        LOG.warn("heartbeat not written to the backup store, retrying error={}", e.detail());
      }
      failure = e.detail();
      // By then, the next listing has offered the requests again.
      retryNanos = System.nanoTime() + Takeovers.POLL_INTERVAL.plusSeconds(1).toNanos();
    }
  }

  private void list(Group meta, CatalogView view) {
    // A machine's record is not in the view, and a node's arrives there a moment after its commit.
    long revision = meta.machine().position().revision() + view.getRevision();
    if (revision != readRevision) {
      addresses = addresses(meta, view);
      readRevision = revision;
    }
    List<Object> current =
        List.of(
            addresses,
            files.store().keyIds(),
            files.store().generation(),
            view.getCluster().getBackupStore().getStoreId());
    if (!current.equals(listed)) {
      files.write(
          ServerList.newBuilder()
              .setClusterId(view.getCluster().getClusterId())
              .setAtMs(nowMs.getAsLong())
              .addAllAddresses(addresses)
              .build());
      listed = current;
    }
  }

  Optional<Finding> finding() {
    return Optional.ofNullable(failure)
        .map(reason ->
            Findings.warning(
                "backup_liveness_failed",
                "This node can't write the list of servers, or a reply to a rebuild, to the backup store: %s."
                    .formatted(reason),
                "Let the nodes create files in the store's directory %s. Until then, a rebuild can't tell that this cluster runs."
                    .formatted(Takeovers.DIRECTORY)));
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
