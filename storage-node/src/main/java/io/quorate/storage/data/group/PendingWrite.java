package io.quorate.storage.data.group;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.EntryBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A queued frame of writes. Operations that admission control rejects, for example on a full disk,
 * get their outcome here; the others, counted by {@code accepted}, go into the log.
 */
final class PendingWrite implements QueuedCommands {
  private final List<byte[]> operations;
  private final List<Command.Data> decoded;
  private final Outcome.@Nullable Refused[] refusals;
  private final long arrivedNanos;
  private final Consumer<Reply<Outcome>> done;
  private int accepted;
  private long bytes;

  /**
   * Decodes the operations, since what enters the log must be readable by every replica.
   *
   * @param refusal returns why an operation is rejected, or null to admit it
   * @throws io.quorate.proto.bytes.MalformedException when an operation is not well-formed
   */
  PendingWrite(
      List<byte[]> operations,
      Function<Operation, Outcome.@Nullable Refused> refusal,
      long arrivedNanos,
      Consumer<Reply<Outcome>> done) {
    this.operations = operations;
    this.decoded = new ArrayList<>(operations.size());
    this.refusals = new Outcome.Refused[operations.size()];
    this.arrivedNanos = arrivedNanos;
    this.done = done;
    for (byte[] each : operations) {
      Command.Data write = Command.Data.read(new ByteReader(each));
      Operation operation = write.operation();
      Outcome.Refused refused = refusal.apply(operation);
      refusals[decoded.size()] = refused;
      decoded.add(write);
      if (refused == null) {
        accepted++;
        bytes += sizeOf(each, operation);
      }
    }
  }

  /** A block of many small keys takes far longer to apply than its bytes suggest. */
  private static long sizeOf(byte[] encoded, Operation operation) {
    return encoded.length + (operation.weight() - 1L) * WriteQueue.ROW_COST;
  }

  private boolean isAccepted(int index) {
    return refusals[index] == null;
  }

  @Override
  public int operations() {
    return accepted;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public void costs(Bill bill) {
    // Adjacent operations often have the same tenant, so they are charged together.
    int tenantId = 0;
    long cost = 0;
    for (int i = 0; i < decoded.size(); i++) {
      if (!isAccepted(i)) {
        continue; // a rejected operation does not enter the log
      }
      int next = decoded.get(i).operation().tenantId();
      if (next != tenantId && cost > 0) {
        bill.add(tenantId, cost);
        cost = 0;
      }
      tenantId = next;
      cost += WriteQueue.OPERATION_COST + sizeOf(operations.get(i), decoded.get(i).operation());
    }
    bill.add(tenantId, cost);
  }

  @Override
  public long queuedNanos(EntryTimes times) {
    return times.proposedNanos() - arrivedNanos;
  }

  @Override
  public boolean mayDelete() {
    return decoded.stream().anyMatch(Command::mayDelete);
  }

  @Override
  public void addTo(EntryBuilder entry) {
    for (int i = 0; i < decoded.size(); i++) {
      if (isAccepted(i)) {
        entry.add(operations.get(i), decoded.get(i));
      }
    }
  }

  @Override
  public void applied(List<CommandResult> results, EntryTimes times) {
    done.accept(new Reply.Results<>(outcomes(results), times.after(queuedNanos(times))));
  }

  private List<Outcome> outcomes(List<CommandResult> results) {
    List<Outcome> outcomes = new ArrayList<>(decoded.size());
    int next = 0;
    for (int i = 0; i < decoded.size(); i++) {
      Outcome.Refused refusal = refusals[i];
      outcomes.add(
          refusal == null ? ((CommandResult.Data) results.get(next++)).outcome() : refusal);
    }
    return outcomes;
  }

  @Override
  public void failed(ErrorCode code, String detail) {
    done.accept(new Reply.Failed<>(code, detail));
  }

  /**
   * Replies when every operation was rejected, so that nothing goes into the log.
   *
   * @param whyOverloaded the detail for operations that were rejected as overloaded
   */
  void allRefused(String whyOverloaded) {
    if (Arrays.stream(refusals)
        .allMatch(refusal -> refusal != null && refusal.code() == ErrorCode.OVERLOADED)) {
      failed(ErrorCode.OVERLOADED, whyOverloaded);
    } else {
      done.accept(new Reply.Results<>(outcomes(List.of())));
    }
  }
}
