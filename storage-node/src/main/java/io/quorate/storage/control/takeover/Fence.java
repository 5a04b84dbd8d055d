package io.quorate.storage.control.takeover;

import io.quorate.internal.v1.Takeover;
import io.quorate.model.backup.Takeovers;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this node may accept writes, by the takeovers that it knows. It is closed from the node's
 * start until the first check of the store has ended. Thread-safe; it never waits for I/O, and
 * {@link #refusal} reads one volatile field.
 */
public final class Fence {
  private static final Logger LOG = LoggerFactory.getLogger(Fence.class);

  /** One is enough to stop the node. Further ones are found again after an undo. */
  private static final int MAX_KNOWN = 16;

  /** With the poll's interval, this stays within {@link Takeovers#WINDOW}. */
  private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(8);

  private static final Outcome.Refused CHECKING =
      new Outcome.Refused(
          ErrorCode.UNAVAILABLE,
          "the node is starting, and checks the backup store for a takeover; retry");

  private final LongSupplier nanoTime;

  // Guarded by this.
  private final List<Takeover> active;
  private final Deque<Takeover> rejected = new ArrayDeque<>();
  private List<Takeover> recorded = List.of();
  private boolean isChecked;

  private volatile Outcome.@Nullable Refused refusal;
  private volatile long drainsUntilNanos;

  Fence(List<Takeover> saved, LongSupplier nanoTime) {
    this.active = new ArrayList<>(saved);
    this.nanoTime = nanoTime;
    this.drainsUntilNanos = nanoTime.getAsLong();
    this.refusal = decide();
  }

  /** Why writes and linearizable reads are rejected; null if they are not. */
  public Outcome.@Nullable Refused refusal() {
    return refusal;
  }

  public boolean isReplaced() {
    Outcome.Refused now = refusal;
    return now != null && now.code() == ErrorCode.CLUSTER_REPLACED;
  }

  /** Whether the node was serving a moment ago, and so may still archive its last writes. */
  boolean isDraining() {
    return isReplaced() && nanoTime.getAsLong() - drainsUntilNanos < 0;
  }

  /** The first check has ended, with any result. */
  synchronized void checked() {
    isChecked = true;
    update();
  }

  /** Adds a takeover from the store. */
  synchronized void add(Takeover found) {
    if (!rejected.contains(found) && !isUndone(found)) {
      remember(found);
      update();
    }
  }

  /** Takes the catalog's takeovers. One that the catalog lacks stays, since it may be behind. */
  synchronized void follow(List<Takeover> ofCatalog) {
    recorded = ofCatalog;
    active.removeIf(this::isUndone);
    ofCatalog.stream().filter(takeover -> !takeover.getUndone()).forEach(this::remember);
    update();
  }

  /** Drops what an earlier cluster has saved on this disk. An empty id is not yet known. */
  synchronized void dropThoseOfOthers(String clusterId) {
    if (!clusterId.isEmpty() && active.removeIf(one -> !one.getClusterId().equals(clusterId))) {
      update();
    }
  }

  /** Drops a takeover whose key the cluster has retired without this node's knowledge. */
  synchronized void reject(Takeover takeover) {
    if (rejected.size() == MAX_KNOWN) {
      rejected.removeFirst();
    }
    rejected.add(takeover);
    active.remove(takeover);
    follow(recorded);
  }

  synchronized boolean isUndone(Takeover takeover) {
    return recorded.stream().anyMatch(one -> one.getUndone() && Takeovers.isSame(one, takeover));
  }

  synchronized List<Takeover> active() {
    return List.copyOf(active);
  }

  synchronized List<Takeover> unreported() {
    return active.stream().filter(takeover -> !contains(recorded, takeover)).toList();
  }

  private void remember(Takeover takeover) {
    if (active.size() < MAX_KNOWN && !contains(active, takeover)) {
      active.add(takeover);
    }
  }

  private static boolean contains(List<Takeover> list, Takeover takeover) {
    return list.stream().anyMatch(one -> Takeovers.isSame(one, takeover));
  }

  private void update() {
    Outcome.Refused next = decide();
    if (!active.isEmpty() && !isReplaced()) {
      LOG.error(
          "cluster replaced by a rebuild, rejecting writes successor={}",
          active.get(0).getSuccessorId());
      drainsUntilNanos = nanoTime.getAsLong() + (refusal == null ? DRAIN_NANOS : 0);
    } else if (active.isEmpty() && isReplaced()) {
      LOG.warn("takeover undone or rejected, accepting writes again");
    }
    refusal = next;
  }

  private Outcome.@Nullable Refused decide() {
    if (active.isEmpty()) {
      return isChecked ? null : CHECKING;
    }
    return new Outcome.Refused(
        ErrorCode.CLUSTER_REPLACED,
        Takeovers.describe(active.get(0)) + "; connect to the new cluster");
  }
}
