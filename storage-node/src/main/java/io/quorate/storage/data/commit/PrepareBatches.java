package io.quorate.storage.data.commit;

import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Sends several prepares in one call. Each tenant has one batch in flight to each group, and
 * collects its next prepares meanwhile; the tenant's {@link AttemptWindow} bounds their number.
 *
 * <p>A batch does not wait for locks, because that would delay its other prepares. A prepare that
 * may wait gets a call of its own. Timeouts grow with the load, and a busy group rejects prepares
 * one by one, so a failed batch means a failed group. Thread-safe and non-blocking.
 */
public final class PrepareBatches {
  private static final int MAX_PREPARES = 64;

  /** A larger prepare gains little from sharing a call. */
  static final int MAX_PREPARE_BYTES = 16 << 10;

  private final BiFunction<TxnCall, Long, CompletionStage<TxnReply>> transport;

  /** The prepares behind the batch that each channel has in flight. Guarded by this. */
  private final Map<Channel, Deque<Pending>> queues = new HashMap<>();

  private record Channel(int tenantId, String groupId) {}

  private record Pending(TxnCall call, long timeoutMs, CompletableFuture<TxnReply> reply) {}

  /**
   * Creates the batches.
   *
   * @param transport makes one call, with a timeout in milliseconds
   */
  public PrepareBatches(BiFunction<TxnCall, Long, CompletionStage<TxnReply>> transport) {
    this.transport = transport;
  }

  /** Serves a call that may be a batch, by a function that serves single calls. */
  public static CompletionStage<TxnReply> serve(
      TxnCall call, Function<TxnCall, CompletionStage<TxnReply>> single) {
    if (call.getPreparesCount() == 0) {
      return single.apply(call);
    }
    TxnCall.Builder one =
        TxnCall.newBuilder().setGroupId(call.getGroupId()).setPatienceMs(call.getPatienceMs());
    List<CompletableFuture<TxnReply>> replies =
        call.getPreparesList().stream()
            .map(prepare -> single.apply(one.setCommand(prepare).build()).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
        .thenApply(all ->
            TxnReply.newBuilder()
                .addAllPrepared(replies.stream().map(CompletableFuture::join).toList())
                .build());
  }

  /** Makes a call of any kind. A prepare's timeout does not count its time in a batch. */
  public CompletionStage<TxnReply> call(TxnCall call, long timeoutMs) {
    if (!call.getCommand().hasPrepare()
        || call.getWaitMs() > 0
        || call.getSerializedSize() > MAX_PREPARE_BYTES) {
      return transport.apply(call, timeoutMs);
    }
    Channel channel = new Channel(call.getCommand().getTenantId(), call.getGroupId());
    Pending pending = new Pending(call, timeoutMs, new CompletableFuture<>());
    if (!queueIfBusy(channel, pending)) {
      send(channel, List.of(pending));
    }
    return pending.reply();
  }

  private synchronized boolean queueIfBusy(Channel channel, Pending pending) {
    Deque<Pending> queue = queues.putIfAbsent(channel, new ArrayDeque<>());
    return queue != null && queue.add(pending);
  }

  /** Takes the next prepares. A channel that has none becomes idle. */
  private synchronized List<Pending> take(Channel channel, int most) {
    Deque<Pending> queue = queues.getOrDefault(channel, new ArrayDeque<>());
    List<Pending> taken = new ArrayList<>();
    while (!queue.isEmpty() && taken.size() < most) {
      taken.add(queue.remove());
    }
    if (taken.isEmpty()) {
      queues.remove(channel);
    }
    return taken;
  }

  private synchronized List<Pending> abandon(Channel channel) {
    List<Pending> queued = take(channel, Integer.MAX_VALUE);
    queues.remove(channel);
    return queued;
  }

  private void send(Channel channel, List<Pending> batch) {
    TxnCall.Builder call = TxnCall.newBuilder().setGroupId(channel.groupId());
    batch.forEach(pending -> call.addPrepares(pending.call().getCommand()));
    call.setPatienceMs(
        batch.stream().mapToInt(pending -> pending.call().getPatienceMs()).max().orElseThrow());
    long timeoutMs = batch.stream().mapToLong(Pending::timeoutMs).max().orElseThrow();
    CompletableFuture.completedStage(call.build())
        .thenCompose(built -> transport.apply(built, timeoutMs))
        .thenApply(reply -> reply.getPreparedList().subList(0, batch.size()))
        .whenComplete((replies, error) -> {
          if (error != null) {
            // The queued prepares fail too, so that none waits for a series of timeouts.
            List<Pending> failed = new ArrayList<>(batch);
            failed.addAll(abandon(channel));
            failed.forEach(pending -> pending.reply().completeExceptionally(error));
            return;
          }
          List<Pending> next = take(channel, MAX_PREPARES);
          for (int i = 0; i < batch.size(); i++) {
            batch.get(i).reply().complete(replies.get(i));
          }
          if (!next.isEmpty()) {
            send(channel, next);
          }
        });
  }
}
