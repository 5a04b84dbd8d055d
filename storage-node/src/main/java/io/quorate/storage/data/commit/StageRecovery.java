package io.quorate.storage.data.commit;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.group.Failures;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds out which stages of earlier terms are committed: those that a participant has applied. It
 * fences all their participants, so that a deposed leader can't commit one of the others
 * afterwards. Thread-safe and non-blocking.
 */
record StageRecovery(TxnPeers peers) {
  private static final long CALL_MS = 2_000;

  /**
   * Completes with the step that ends all those stages, or fails if a participant does not respond.
   *
   * @param stages the oldest first; not empty
   */
  CompletionStage<CommitCommand.Confirm> verdictOn(int tenantId, List<TxnRecord> stages) {
    CommitCommand fence =
        CommitCommand.newBuilder()
            .setTenantId(tenantId)
            .setFence(stages.get(stages.size() - 1).getNumber())
            .build();
    long epoch = stages.stream().mapToLong(TxnRecord::getEpoch).max().orElseThrow();
    List<CompletableFuture<List<TxnRecord>>> receipts =
        stages.stream()
            .flatMap(stage -> stage.getParticipantsList().stream())
            .map(TxnParticipant::getGroupId)
            .distinct()
            .map(groupId -> receiptsOf(groupId, fence, epoch))
            .toList();
    return CompletableFuture.allOf(receipts.toArray(CompletableFuture[]::new))
        .thenApply(all ->
            verdict(
                stages,
                receipts.stream()
                    .flatMap(ofGroup -> ofGroup.join().stream())
                    .sorted(Comparator.comparingLong(TxnRecord::getNumber))
                    .toList()));
  }

  private CompletableFuture<List<TxnRecord>> receiptsOf(
      String groupId, CommitCommand fence, long epoch) {
    return CompletableFuture.completedFuture(
            TxnCall.newBuilder().setGroupId(groupId).setCommand(fence).build())
        .thenCompose(call -> peers.call(call, CALL_MS))
        .thenApply(TxnReply::getRecordsList)
        .exceptionally(error -> {
          if (peers.isRemoved(groupId, epoch)) {
            return List.of();
          }
          throw ErrorCode.UNAVAILABLE.error(
              "group %s does not respond: %s".formatted(groupId, Failures.of(error).detail()),
              error);
        });
  }

  private static CommitCommand.Confirm verdict(List<TxnRecord> stages, List<TxnRecord> receipts) {
    Set<Long> unapplied = new TreeSet<>(stages.stream().map(TxnRecord::getId).toList());
    CommitCommand.Confirm.Builder confirm = CommitCommand.Confirm.newBuilder();
    for (TxnRecord receipt : receipts) {
      if (unapplied.remove(receipt.getId())) {
        confirm.addCommits(receipt);
      }
    }
    return confirm.addAllAborts(unapplied).build();
  }
}
