package io.quorate.storage.data.commit;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.storage.data.apply.state.OpenTransactions.Intent;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discards the intents whose coordinator is gone, while this replica leads a participant. It asks
 * the home group about each intent that outlives an interval; age alone never discards one. No
 * timer runs while the group has no intents. Thread-safe and non-blocking.
 */
final class OrphanedIntents {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanedIntents.class);
  private static final long INTERVAL_MS = 500;
  private static final long CALL_MS = 1_000;

  private final Group group;
  private final TxnPeers peers;
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /** The inquiries in flight. */
  private final Set<Inquiry> inquiring = ConcurrentHashMap.newKeySet();

  private record Inquiry(int tenantId, String home) {}

  OrphanedIntents(Group group, TxnPeers peers) {
    this.group = group;
    this.peers = peers;
  }

  /** Starts an interval if the group has intents, and none runs. */
  void watch() {
    if (group.machine().transactions().hasIntents()
        && isLeading()
        && isScheduled.compareAndSet(false, true)) {
      long revision = group.machine().position().revision();
      group
          .clock()
          .timer()
          .after(
              INTERVAL_MS,
              () -> {
                isScheduled.set(false);
                watch();
                if (isLeading()) {
                  inquireUpTo(revision);
                }
              });
    }
  }

  private boolean isLeading() {
    return group.leaderTerm() != 0;
  }

  private void inquireUpTo(long revision) {
    group
        .machine()
        .transactions()
        .intents()
        .forEach((tenantId, intents) ->
            intents.stream()
                .filter(intent -> intent.revision() <= revision)
                .collect(Collectors.groupingBy(Intent::home, TreeMap::new, Collectors.toList()))
                .forEach((home, old) -> inquire(new Inquiry(tenantId, home), old)));
  }

  private void inquire(Inquiry inquiry, List<Intent> intents) {
    if (!inquiring.add(inquiry)) {
      return;
    }
    CommitCommand.Builder command = CommitCommand.newBuilder().setTenantId(inquiry.tenantId());
    command.getInquireBuilder().addAllIds(intents.stream().map(Intent::id).toList());
    peers
        .call(TxnCall.newBuilder().setGroupId(inquiry.home()).setCommand(command).build(), CALL_MS)
        .thenApply(TxnReply::getAbortedList)
        .exceptionally(unanswered -> {
          LOG.debug(
              "home group did not respond group={} home={}",
              group.groupId(),
              inquiry.home(),
              unanswered);
          return intents.stream()
              .filter(intent -> peers.isRemoved(intent.home(), intent.epoch()))
              .map(Intent::id)
              .toList();
        })
        .thenCompose(aborted -> discard(inquiry.tenantId(), aborted))
        .whenComplete((reply, error) -> {
          inquiring.remove(inquiry);
          if (error != null) {
            LOG.debug("orphaned intents not discarded, retrying group={}", group.groupId(), error);
          }
        });
  }

  private CompletionStage<TxnReply> discard(int tenantId, List<Long> ids) {
    CommitCommand.Builder command = CommitCommand.newBuilder().setTenantId(tenantId);
    command.getResolveBuilder().addAllAborts(ids);
    return ids.isEmpty()
        ? CompletableFuture.completedStage(TxnReply.getDefaultInstance())
        : group.step(Command.CommitStep.of(command.build()));
  }
}
