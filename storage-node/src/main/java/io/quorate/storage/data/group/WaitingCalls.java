package io.quorate.storage.data.group;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.command.Command;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the frames of one caller, which may wait: for locks, and for a two-phase commit. A
 * gateway's ordinary frames don't, because they have the operations of many tenants. Thread-safe
 * and non-blocking.
 */
public record WaitingCalls(Group group, int waitMs, long arrivedNanos) {
  /** For one frame, whose waits together take at most that long from now. */
  public WaitingCalls(Group group, int waitMs) {
    this(group, waitMs, group.clock().nanoTime());
  }

  /** For direct calls and restores. The Java client gives a node two seconds to respond. */
  public static WaitingCalls of(Group group) {
    return new WaitingCalls(group, 1_500);
  }

  /** As {@link Group#write}. The writes that meet a lock are repeated together, in their order. */
  public void write(List<byte[]> operations, Consumer<Reply<Outcome>> done) {
    Consumer<Reply<Outcome>> written =
        operations.size() == 1
            ? reply -> coordinateIfRefused(operations.get(0), reply, done)
            : done;
    group.write(
        operations,
        patienceMs(),
        first ->
            repeatLocked(
                first,
                operations,
                WRITES,
                (locked, again) -> group.write(locked, patienceMs(), again),
                written));
  }

  /** The group refuses a transaction of several shards unless it has them all. */
  private void coordinateIfRefused(
      byte[] encoded, Reply<Outcome> reply, Consumer<Reply<Outcome>> done) {
    if (reply instanceof Reply.Results<Outcome> applied
        && WRITES.refusal().apply(applied.results().get(0)) == ErrorCode.CROSS_SHARD_TXN) {
      Command.Data refused = decode(encoded);
      if (refused.operation().plain() instanceof Operation.TransactShards) {
        coordinate(refused, done);
        return;
      }
    }
    done.accept(reply);
  }

  private void coordinate(Command.Data transaction, Consumer<Reply<Outcome>> done) {
    Consumer<Reply<Outcome>> withHint = group.replies(done);
    group
        .coordinator()
        .run(transaction, leftMs())
        .whenComplete(
            (outcome, error) -> withHint.accept(error == null ? Reply.of(outcome) : failed(error)));
  }

  private static <T> Reply<T> failed(Throwable error) {
    QuorateException failure = Failures.of(error);
    return new Reply.Failed<>(failure.code(), failure.detail());
  }

  /**
   * As {@link Group#restore}. Without a turn, a block of many keys might never find all unlocked.
   */
  public void restore(List<Command.Data> writes, Consumer<Reply<Outcome>> done) {
    List<byte[]> encoded = writes.stream().map(Command.Data::encode).toList();
    group.restore(encoded, first -> repeatLocked(first, encoded, WRITES, group::restore, done));
  }

  /** As {@link Group#read}. */
  public void read(ReadFrames.Request request, Consumer<Reply<ReadResult>> done) {
    group.read(
        request,
        patienceMs(),
        first ->
            repeatLocked(
                first,
                request.operations(),
                READS,
                (locked, again) ->
                    group.read(
                        new ReadFrames.Request(request.groupId(), request.stale(), locked),
                        patienceMs(),
                        again),
                done));
  }

  /** The wait for other tenants' work leaves time for the work itself. */
  private int patienceMs() {
    return Math.max(1, leftMs() * 2 / 3);
  }

  private int leftMs() {
    return (int) Math.max(1, waitMs - (group.clock().nanoTime() - arrivedNanos) / 1_000_000);
  }

  /** What differs between reads and writes. */
  private record Access<O, R>(
      Function<O, LockWait> request,
      Function<R, @Nullable ErrorCode> refusal,
      Function<ErrorCode, R> refused) {}

  private static final int OVERHEAD_BYTES = 256;

  private static final Access<byte[], Outcome> WRITES =
      new Access<>(
          encoded -> {
            Command.Data write = decode(encoded);
            return new LockWait(
                LockWait.Kind.ACCESS,
                write.operation().tenantId(),
                KeyLocks.of(write.context(), write.operation()),
                OVERHEAD_BYTES + encoded.length);
          },
          outcome -> outcome instanceof Outcome.Refused refused ? refused.code() : null,
          Outcome.Refused::new);

  private static final Access<ReadOperation, ReadResult> READS =
      new Access<>(
          read ->
              new LockWait(
                  LockWait.Kind.ACCESS, read.tenantId(), KeyLocks.of(read), OVERHEAD_BYTES),
          result -> result instanceof ReadResult.Refused refused ? refused.code() : null,
          code -> new ReadResult.Refused(code, ""));

  private static Command.Data decode(byte[] encoded) {
    return Command.Data.read(new ByteReader(encoded));
  }

  private <O, R> void repeatLocked(
      Reply<R> first,
      List<O> operations,
      Access<O, R> access,
      BiConsumer<List<O>, Consumer<Reply<R>>> send,
      Consumer<Reply<R>> done) {
    List<Integer> indexes = new ArrayList<>(0);
    List<R> results = first instanceof Reply.Results<R> served ? served.results() : List.of();
    for (int i = 0; i < results.size(); i++) {
      if (access.refusal().apply(results.get(i)) == ErrorCode.KEY_LOCKED) {
        indexes.add(i);
      }
    }
    if (indexes.isEmpty()) {
      done.accept(first);
      return;
    }
    List<O> locked = indexes.stream().map(operations::get).toList();
    var _ =
        group
            .locks()
            .inTurn(
                union(locked.stream().map(access.request()).toList()),
                leftMs(),
                () -> {
                  CompletableFuture<Reply<R>> again = new CompletableFuture<>();
                  send.accept(locked, again::complete);
                  return again;
                })
            .exceptionally(error ->
                new Reply.Results<>(
                    Collections.nCopies(
                        locked.size(), access.refused().apply(Failures.of(error).code()))))
            .thenAccept(second ->
                group
                    .replies(done)
                    .accept(
                        locked.size() == results.size()
                            ? second
                            : merged(results, indexes, second, access)));
  }

  private static LockWait union(List<LockWait> each) {
    return new LockWait(
        LockWait.Kind.ACCESS,
        each.get(0).tenantId(),
        KeyLocks.of(each.stream().map(LockWait::locks).toList()),
        each.stream().mapToLong(LockWait::bytes).sum());
  }

  /** Other operations of the frame have results, so a failure is reported for each repeated one. */
  private static <R> Reply<R> merged(
      List<R> first, List<Integer> indexes, Reply<R> second, Access<?, R> access) {
    List<R> all = new ArrayList<>(first);
    for (int i = 0; i < indexes.size(); i++) {
      all.set(
          indexes.get(i),
          second instanceof Reply.Failed<R> failed
              ? access.refused().apply(failed.code())
              : ((Reply.Results<R>) second).results().get(i));
    }
    return new Reply.Results<>(all);
  }
}
