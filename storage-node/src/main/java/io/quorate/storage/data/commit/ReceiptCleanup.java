package io.quorate.storage.data.commit;

import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.storage.data.group.TaskTimer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells participants to delete the receipts of finished transactions, several in one call. {@link
 * OrphanedIntents} deletes those whose call is lost. Thread-safe and non-blocking.
 */
final class ReceiptCleanup {

  /** Short, because receipts delay a move, and count towards a participant's limit on intents. */
  private static final long COLLECT_MS = 20;

  private final TaskTimer timer;
  private final TxnPeers peers;

  /** The ids of attempts. Guarded by this. */
  private final Map<Holder, Set<Long>> due = new HashMap<>();

  private record Holder(int tenantId, String groupId) {}

  ReceiptCleanup(TaskTimer timer, TxnPeers peers) {
    this.timer = timer;
    this.peers = peers;
  }

  /** Adds a confirmed record that all participants have applied. */
  synchronized void add(int tenantId, TxnRecord record) {
    for (TxnParticipant participant : record.getParticipantsList()) {
      Holder holder = new Holder(tenantId, participant.getGroupId());
      if (!due.containsKey(holder)) {
        timer.after(COLLECT_MS, () -> peers.discard(tenantId, holder.groupId(), take(holder)));
      }
      due.computeIfAbsent(holder, first -> new TreeSet<>()).add(record.getId());
    }
  }

  private synchronized Set<Long> take(Holder holder) {
    return Objects.requireNonNull(due.remove(holder));
  }
}
