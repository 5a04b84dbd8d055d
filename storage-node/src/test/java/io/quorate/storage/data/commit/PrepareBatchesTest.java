package io.quorate.storage.data.commit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class PrepareBatchesTest {
  private record Sent(TxnCall call, long timeoutMs, CompletableFuture<TxnReply> reply) {
    /** Replies with a vote whose revision is the id of its prepare. */
    void vote() {
      PrepareBatches.serve(call, PrepareBatchesTest::vote).thenAccept(reply::complete);
    }
  }

  private final List<Sent> sent = new ArrayList<>();
  private final PrepareBatches batches =
      new PrepareBatches((call, timeoutMs) -> {
        CompletableFuture<TxnReply> reply = new CompletableFuture<>();
        sent.add(new Sent(call, timeoutMs, reply));
        return reply;
      });

  private static CompletionStage<TxnReply> vote(TxnCall call) {
    long id = call.getCommand().getPrepare().getId();
    return CompletableFuture.completedStage(
        TxnReply.newBuilder().setVote(TxnVote.newBuilder().setIntentRevision(id)).build());
  }

  private CompletableFuture<Long> prepare(int tenantId, long id, int bytes) {
    return prepare(tenantId, id, bytes, 0);
  }

  private CompletableFuture<Long> prepare(int tenantId, long id, int bytes, int waitMs) {
    TxnCall.Builder call = TxnCall.newBuilder().setGroupId("g2").setWaitMs(waitMs);
    call.getCommandBuilder()
        .setTenantId(tenantId)
        .getPrepareBuilder()
        .setId(id)
        .getPartBuilder()
        .setOperation(ByteString.copyFrom(new byte[bytes]));
    return batches
        .call(call.build(), 1_500)
        .thenApply(reply -> reply.getVote().getIntentRevision())
        .toCompletableFuture();
  }

  @Test
  void preparesBehindABatchShareTheNextCall() {
    CompletableFuture<Long> first = prepare(1, 1, 10);
    CompletableFuture<Long> second = prepare(1, 2, 10);
    CompletableFuture<Long> third = prepare(1, 3, 10);
    sent.get(0).vote();
    sent.get(1).vote();

    assertThat(sent).map(Sent::timeoutMs).containsExactly(1_500L, 1_500L);
    assertThat(first).isCompletedWithValue(1L);
    assertThat(second).isCompletedWithValue(2L);
    assertThat(third).isCompletedWithValue(3L);
  }

  @Test
  void aLockedPrepareWaitsAloneAndDelaysNoOther() {
    CompletableFuture<Long> locked = prepare(1, 0, 10, 500);
    CompletableFuture<Long> free = prepare(1, 2, 10);
    sent.get(1).vote();

    assertThat(free).isCompletedWithValue(2L);
    assertThat(locked).isNotDone();
    assertThat(sent.get(0).call().getWaitMs()).isEqualTo(500);
    sent.get(0).vote();
    assertThat(locked).isCompletedWithValue(0L);
  }

  @Test
  void otherTenantsAndLargePreparesDoNotQueueBehindABatch() {
    CompletableFuture<Long> stuck = prepare(1, 1, 10);
    CompletableFuture<Long> other = prepare(2, 2, 10);
    CompletableFuture<Long> large = prepare(1, 3, PrepareBatches.MAX_PREPARE_BYTES);
    sent.get(1).vote();
    sent.get(2).vote();

    assertThat(stuck).isNotDone();
    assertThat(other).isCompletedWithValue(2L);
    assertThat(large).isCompletedWithValue(3L);
  }

  @Test
  void aFailedBatchFailsThoseBehindItAndFreesTheChannel() {
    CompletableFuture<Long> first = prepare(1, 1, 10);
    CompletableFuture<Long> queued = prepare(1, 2, 10);
    sent.get(0).reply().completeExceptionally(ErrorCode.NODE_UNREACHABLE.error("no response"));
    CompletableFuture<Long> later = prepare(1, 3, 10);
    sent.get(1).vote();

    assertThat(first).isCompletedExceptionally();
    assertThat(queued).isCompletedExceptionally();
    assertThat(later).isCompletedWithValue(3L);
  }
}
