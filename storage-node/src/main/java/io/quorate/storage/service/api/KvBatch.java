package io.quorate.storage.service.api;

import io.quorate.model.kv.KeyMessages;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.WaitingCalls;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.BatchRequest;
import io.quorate.v1.BatchResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One {@code Kv/Batch}: operations are independent, and results are in their order. A group's
 * writes go into one log entry in their order, and its reads into one round. This node must lead
 * all groups, since a partly redirected batch is of no use to the caller.
 *
 * <p>An invalid or forbidden operation fails the whole batch, before anything is sent to a group.
 *
 * <p>Groups reply on their own threads; the last one sends the response.
 */
final class KvBatch {
  private final KvSession session;
  private final InboundCall<BatchRequest, BatchResponse> call;
  private final String requestId;
  private final Object[] results;
  private final AtomicInteger pending = new AtomicInteger(1);
  private final Map<String, Part> parts = new TreeMap<>();

  /** The operations for one group. */
  private static final class Part {
    final Frame<byte[]> writes = new Frame<>();
    final Frame<ReadOperation> linearizable = new Frame<>();
    final Frame<ReadOperation> stale = new Frame<>();

    boolean needsLeader() {
      return !writes.operations.isEmpty() || !linearizable.operations.isEmpty();
    }
  }

  /** Operations sent to a group in one frame; indexes are their positions in the batch. */
  private static final class Frame<T> {
    final List<T> operations = new ArrayList<>();
    final List<Integer> indexes = new ArrayList<>();

    void add(int index, T operation) {
      operations.add(operation);
      indexes.add(index);
    }
  }

  private KvBatch(
      KvSession session, InboundCall<BatchRequest, BatchResponse> call, BatchRequest request) {
    this.session = session;
    this.call = call;
    this.requestId = request.getRequestId();
    this.results = new Object[request.getOperationsCount()];
  }

  static void run(
      KvSession session, InboundCall<BatchRequest, BatchResponse> call, BatchRequest request) {
    List<BatchOperation> operations = KeyMessages.operations(request);
    new KvBatch(session, call, request).run(operations);
  }

  private void run(List<BatchOperation> operations) {
    List<KeyOperation> valid = operations.stream().map(KeyMessages::operation).toList();
    for (int i = 0; i < valid.size(); i++) {
      assign(i, valid.get(i), operations.get(i));
    }
    new LocalGroups(session.leaders())
        .require(parts.keySet(), groupId -> part(groupId).needsLeader())
        .forEach((groupId, group) -> send(group, part(groupId)));
    countDown();
  }

  private void assign(int index, KeyOperation operation, BatchOperation message) {
    if (operation instanceof KeyOperation.Write write) {
      Operation routed = session.route(write);
      part(routed.shard())
          .writes
          .add(index, session.encode(routed, session.requestId(requestId, index)));
    } else {
      ReadOperation.Get get = session.route(operation.key(), message.getGet());
      Part part = part(get.shard());
      (message.getGet().getStale() ? part.stale : part.linearizable).add(index, get);
    }
  }

  private Part part(int shard) {
    return part(session.groupOf(shard));
  }

  private Part part(String groupId) {
    return parts.computeIfAbsent(groupId, group -> new Part());
  }

  private void send(Group group, Part part) {
    Frame<byte[]> writes = part.writes;
    if (!writes.operations.isEmpty()) {
      pending.incrementAndGet();
      WaitingCalls.of(group)
          .write(writes.operations, reply -> take(group.groupId(), reply, writes.indexes));
    }
    read(group, part.linearizable, false);
    read(group, part.stale, true);
  }

  private void read(Group group, Frame<ReadOperation> reads, boolean stale) {
    if (!reads.operations.isEmpty()) {
      pending.incrementAndGet();
      WaitingCalls.of(group)
          .read(
              new ReadFrames.Request(group.groupId(), stale, reads.operations),
              reply -> take(group.groupId(), session.memory().admit(reply), reads.indexes));
    }
  }

  private <T> void take(String groupId, Reply<T> reply, List<Integer> indexes) {
    for (int i = 0; i < indexes.size(); i++) {
      results[indexes.get(i)] =
          reply instanceof Reply.Failed<T> failed
              ? failed.code().error("group " + groupId + ": " + failed.detail())
              : ((Reply.Results<T>) reply).results().get(i);
    }
    countDown();
  }

  private void countDown() {
    if (pending.decrementAndGet() > 0) {
      return;
    }
    // Clients retry calls, not their parts.
    boolean hasWritten = hasWritten();
    if (Arrays.stream(results).noneMatch(KvBatch::isStale) || (hasWritten && requestId.isEmpty())) {
      call.reply(KeyMessages.batch(Arrays.asList(results)));
      return;
    }
    QuorateException moved =
        hasWritten
            ? ErrorCode.OUTCOME_UNKNOWN.error(
                "shards moved while the batch ran, and only some of its writes may be applied; fetch the routing table, and retry with the same request_id")
            : ErrorCode.STALE_EPOCH.error(
                "shards of the batch are moving or have moved; fetch the routing table, and retry");
    call.fail(session.leaders().failure(parts.keySet().iterator().next(), moved));
  }

  /** Whether any write may have been applied. */
  private boolean hasWritten() {
    return parts.values().stream()
        .flatMap(part -> part.writes.indexes.stream())
        .anyMatch(index -> !isStale(results[index]));
  }

  private static boolean isStale(Object result) {
    return (result instanceof Outcome.Refused write && write.code() == ErrorCode.STALE_EPOCH)
        || (result instanceof ReadResult.Refused read && read.code() == ErrorCode.STALE_EPOCH);
  }
}
