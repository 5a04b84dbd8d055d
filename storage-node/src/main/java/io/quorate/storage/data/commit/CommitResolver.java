package io.quorate.storage.data.commit;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers a home group's commit records to their participants, and then deletes them. The records
 * are replicated, so a new leader continues where the last one stopped. The unconfirmed decisions
 * of {@link ParallelCommits} are delivered behind them.
 *
 * <p>Each tenant has one call in flight to each participant. That call begins with the oldest
 * record that the participant has not acknowledged, so records arrive in order even if calls are
 * late or repeated. Thread-safe; it never blocks, also on the apply thread.
 */
final class CommitResolver {
  private static final Logger LOG = LoggerFactory.getLogger(CommitResolver.class);
  private static final long CALL_MS = 2_000;
  private static final long RETRY_MS = 20;
  private static final int MAX_BATCH = 64;
  private static final int MAX_BATCH_BYTES = 1 << 20;

  private final Group group;
  private final TxnPeers peers;
  private final ParallelCommits parallel;
  private final ReceiptCleanup receipts;

  // Guarded by this. The keys are the ids of attempts, and for acknowledgements first the tenants.
  private final Map<Integer, Map<Long, Map<String, Outcome>>> acknowledged = new HashMap<>();
  private final Map<Long, CompletableFuture<Collection<Outcome>>> expected = new HashMap<>();
  private final Set<Channel> busy = new HashSet<>();

  /** A tenant's calls to one group. Those to this group finish records. */
  private record Channel(int tenantId, String groupId) {}

  CommitResolver(Group group, TxnPeers peers, ParallelCommits parallel) {
    this.group = group;
    this.peers = peers;
    this.parallel = parallel;
    this.receipts = new ReceiptCleanup(group.clock().timer(), peers);
  }

  /**
   * Completes with the participants' outcomes if the attempt commits. To be called before it can.
   */
  synchronized CompletableFuture<Collection<Outcome>> expect(long id) {
    return expected.computeIfAbsent(id, first -> new CompletableFuture<>());
  }

  synchronized void forget(long id) {
    expected.remove(id);
  }

  /**
   * Starts the calls that are due. It looks only at some tenants, so that the stuck records of
   * another cost them nothing.
   */
  void proceed(Set<Integer> tenants) {
    List<Runnable> actions = new ArrayList<>();
    synchronized (this) {
      if (group.leaderTerm() == 0) {
        acknowledged.clear();
        expected
            .values()
            .forEach(waiting ->
                actions.add(() -> waiting.completeExceptionally(TxnCoordinator.stillApplying())));
        expected.clear();
      } else {
        for (int tenantId : tenants) {
          List<TxnRecord> records = parallel.recordsAndDecisions(tenantId);
          plan(tenantId, records, actions);
          Set<Long> open = new HashSet<>();
          records.forEach(record -> open.add(record.getId()));
          acknowledgedOf(tenantId).keySet().retainAll(open);
          acknowledged.remove(tenantId, Map.of());
        }
      }
    }
    actions.forEach(Runnable::run);
  }

  private Map<Long, Map<String, Outcome>> acknowledgedOf(int tenantId) {
    return acknowledged.computeIfAbsent(tenantId, first -> new HashMap<>());
  }

  private void plan(int tenantId, List<TxnRecord> records, List<Runnable> actions) {
    Map<String, List<TxnRecord>> due = new TreeMap<>();
    for (TxnRecord record : records) {
      Map<String, Outcome> outcomes =
          acknowledgedOf(tenantId).getOrDefault(record.getId(), Map.of());
      for (TxnParticipant participant : record.getParticipantsList()) {
        if (!outcomes.containsKey(participant.getGroupId())) {
          due.computeIfAbsent(participant.getGroupId(), first -> new ArrayList<>()).add(record);
        }
      }
      if (outcomes.size() == record.getParticipantsCount() && isConfirmed(record)) {
        due.computeIfAbsent(group.groupId(), first -> new ArrayList<>()).add(record);
        CompletableFuture<Collection<Outcome>> waiting = expected.remove(record.getId());
        if (waiting != null) {
          List<Outcome> all = List.copyOf(outcomes.values());
          actions.add(() -> waiting.complete(all));
        }
      }
    }
    due.forEach((groupId, ofGroup) -> {
      Channel channel = new Channel(tenantId, groupId);
      if (busy.add(channel)) {
        actions.add(
            groupId.equals(group.groupId())
                ? finish(channel, ofGroup)
                : () -> resolve(channel, ofGroup));
      }
    });
  }

  private static boolean isConfirmed(TxnRecord record) {
    return record.getTerm() == 0;
  }

  private void resolve(Channel channel, List<TxnRecord> records) {
    CommitCommand.Builder command = CommitCommand.newBuilder().setTenantId(channel.tenantId());
    long bytes = 0;
    for (TxnRecord record : records.subList(0, Math.min(MAX_BATCH, records.size()))) {
      TxnParticipant participant =
          record.getParticipantsList().stream()
              .filter(one -> one.getGroupId().equals(channel.groupId()))
              .findFirst()
              .orElseThrow();
      if (bytes > 0 && bytes + participant.getReadBytes() > MAX_BATCH_BYTES) {
        break;
      }
      bytes += participant.getReadBytes();
      CommitCommand.Resolve.Commit.Builder commit =
          Command.CommitStep.commitOf(record)
              .setIntentRevision(participant.getIntentRevision())
              .setReadBytes(participant.getReadBytes());
      if (!isConfirmed(record)) {
        commit.setUnconfirmed(record);
      }
      command.getResolveBuilder().addCommits(commit);
    }
    TxnCall call = TxnCall.newBuilder().setGroupId(channel.groupId()).setCommand(command).build();
    ended(
        channel,
        peers
            .call(call, CALL_MS)
            .exceptionallyCompose(error ->
                peers.isRemoved(channel.groupId(), records.get(0).getEpoch())
                    ? CompletableFuture.completedStage(giveUp(channel, records.get(0)))
                    : CompletableFuture.failedStage(error))
            .thenAccept(reply -> acknowledge(channel, records, reply)));
  }

  private static TxnReply giveUp(Channel channel, TxnRecord record) {
    LOG.warn(
        "part of a committed transaction given up, its group is gone group={} tenant_id={} transaction_id={}",
        channel.groupId(),
        channel.tenantId(),
        record.getNumber());
    return Outcomes.refusal(ErrorCode.OUTCOME_UNKNOWN);
  }

  private synchronized void acknowledge(Channel channel, List<TxnRecord> records, TxnReply reply) {
    for (int i = 0; i < reply.getOutcomesCount(); i++) {
      acknowledgedOf(channel.tenantId())
          .computeIfAbsent(records.get(i).getId(), first -> new TreeMap<>())
          .putIfAbsent(channel.groupId(), Outcomes.decode(reply.getOutcomes(i)));
    }
  }

  /** Builds the step under the lock, and returns what proposes it. */
  private Runnable finish(Channel channel, List<TxnRecord> records) {
    CommitCommand.Builder command = CommitCommand.newBuilder().setTenantId(channel.tenantId());
    long bytes = 0;
    for (int i = 0; i < Math.min(MAX_BATCH, records.size()) && bytes < MAX_BATCH_BYTES; i++) {
      TxnRecord record = records.get(i);
      CommitCommand.Finish.Result.Builder result =
          command.getFinishBuilder().addResultsBuilder().setNumber(record.getNumber());
      if (record.getStageRevision() != 0) {
        receipts.add(channel.tenantId(), record);
      }
      if (record.hasRequest()) {
        result.setOutcome(
            Outcomes.encode(
                TxnResults.merge(
                    record,
                    Outcomes.decode(record.getOutcome()),
                    acknowledgedOf(channel.tenantId())
                        .getOrDefault(record.getId(), Map.of())
                        .values())));
        bytes += result.getOutcome().size();
      }
    }
    return () -> ended(channel, group.step(Command.CommitStep.of(command.build())));
  }

  private void ended(Channel channel, CompletionStage<?> call) {
    call.whenComplete((result, error) -> {
      if (error == null) {
        release(channel);
      } else {
        LOG.debug(
            "commit records not delivered, retrying group={} to={}",
            group.groupId(),
            channel.groupId(),
            error);
        group.clock().timer().after(RETRY_MS, () -> release(channel));
      }
    });
  }

  private void release(Channel channel) {
    synchronized (this) {
      busy.remove(channel);
    }
    proceed(Set.of(channel.tenantId()));
  }
}
