package io.quorate.storage.data.group;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.runtime.fair.FairQueue;
import io.quorate.runtime.fair.Work;
import io.quorate.runtime.fair.WorkGate;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.EntryBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A queued frame of writes. Operations that admission control rejects, for example on a full disk,
 * get their outcome here; the others, counted by {@code accepted}, go into the log.
 */
final class PendingWrite implements QueuedCommands {
  private final List<byte[]> operations;
  private final List<Command.Data> decoded;
  private final Outcome.@Nullable Refused[] refusals;
  private final @Nullable FrameTag tag;
  private final long arrivedNanos;
  private final Consumer<Reply<Outcome>> done;
  private final GroupWork group;

  /** The work of each operation: estimated until it is applied, and 0 if it is rejected. */
  private final long[] work;

  private WorkGate.Permit permit = WorkGate.Permit.FREE;
  private boolean isOfJob;
  private long estimate;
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
      @Nullable FrameTag tag,
      Function<Operation, Outcome.@Nullable Refused> refusal,
      GroupWork group,
      long arrivedNanos,
      Consumer<Reply<Outcome>> done) {
    this.operations = operations;
    this.tag = tag;
    this.decoded = new ArrayList<>(operations.size());
    this.refusals = new Outcome.Refused[operations.size()];
    this.arrivedNanos = arrivedNanos;
    this.done = done;
    this.group = group;
    this.work = new long[operations.size()];
    int lastTenantId = 0;
    for (byte[] each : operations) {
      Command.Data write = Command.Data.read(new ByteReader(each));
      Operation operation = write.operation();
      Outcome.Refused refused = refusal.apply(operation);
      refusals[decoded.size()] = refused;
      decoded.add(write);
      if (refused == null) {
        accepted++;
        bytes += sizeOf(each, operation);
        long expected = group.estimates().of(operation);
        work[decoded.size() - 1] = expected;
        estimate += expected;
        if (operation.tenantId() != lastTenantId) {
          lastTenantId = operation.tenantId();
          group.contention().saw(lastTenantId, expected, arrivedNanos);
        }
      }
    }
  }

  /** A block of many small keys takes far longer to apply than its bytes suggest. */
  private static long sizeOf(byte[] encoded, Operation operation) {
    return encoded.length + (operation.weight() - 1L) * Work.VISITED_ROW;
  }

  private boolean isAccepted(int index) {
    return refusals[index] == null;
  }

  @Override
  public int operations() {
    return accepted;
  }

  @Override
  public int commands() {
    return accepted + marks();
  }

  /** The number of commands that precede the writes in the log. */
  private int marks() {
    return tag == null || accepted == 0 ? 0 : 1;
  }

  @Override
  public boolean acceptsTerm(long term) {
    return tag == null || tag.seen().term() == term;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public long work() {
    return estimate;
  }

  /** The tenant of the first operation. */
  int tenantId() {
    return decoded.get(0).operation().tenantId();
  }

  boolean hasOnlyRenewals() {
    return decoded.stream()
        .allMatch(write -> write.operation().plain() instanceof Operation.KeepLease);
  }

  /** Sets the permit that is released when the frame ends. */
  void holds(WorkGate.Permit granted) {
    permit = granted;
  }

  void markAsJob() {
    isOfJob = true;
  }

  private static int lineOf(Operation operation) {
    return operation.plain() instanceof Operation.KeepLease
        ? FairQueue.renewalsOf(operation.tenantId())
        : operation.tenantId();
  }

  @Override
  public void worked(long[] ofEntry, int from) {
    int next = from + marks();
    long total = 0;
    for (int i = 0; i < work.length; i++) {
      if (isAccepted(i)) {
        Operation operation = decoded.get(i).operation();
        // The bytes of a request pass through the log even if its condition fails.
        work[i] = Math.max(ofEntry[next], operations.get(i).length);
        group.load().countWork(operation.tenantId(), work[i] - ofEntry[next++]);
        if (isOfJob) {
          group.load().attributeToJob(operation.tenantId(), work[i]);
        }

        total += work[i];
      }
    }
    permit.release(total);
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
      int next = lineOf(decoded.get(i).operation());
      if (next != tenantId && cost > 0) {
        bill.add(tenantId, cost);
        cost = 0;
      }
      tenantId = next;
      cost += work[i];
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
    if (tag != null) {
      BitSet logged = new BitSet(refusals.length);
      IntStream.range(0, refusals.length).filter(this::isAccepted).forEach(logged::set);
      entry.add(new Command.Frame(tag.id(), logged));
    }
    for (int i = 0; i < decoded.size(); i++) {
      if (isAccepted(i)) {
        entry.add(operations.get(i), decoded.get(i));
      }
    }
  }

  @Override
  public void applied(List<CommandResult> results, EntryTimes times) {
    long queuedNanos = queuedNanos(times);
    List<Outcome> outcomes = outcomes(results);
    for (int i = 0; i < work.length; i++) {
      Operation operation = decoded.get(i).operation();
      group.load().countWait(operation.tenantId(), queuedNanos);
      if (outcomes.get(i) instanceof Outcome.Refused && work[i] < group.estimates().of(operation)) {
        // It was rejected before its real work, for example by a lock, so it predicts nothing.
        work[i] = 0;
      } else {
        group.estimates().correct(operation, work[i]);
      }
    }
    done.accept(
        new Reply.Results<>(
            outcomes, times.after(queuedNanos), new WorkReport(group.isShared(), work)));
  }

  private List<Outcome> outcomes(List<CommandResult> results) {
    List<Outcome> outcomes = new ArrayList<>(decoded.size());
    int next = marks();
    for (int i = 0; i < decoded.size(); i++) {
      Outcome.Refused refusal = refusals[i];
      outcomes.add(
          refusal == null ? ((CommandResult.Data) results.get(next++)).outcome() : refusal);
    }
    return outcomes;
  }

  @Override
  public void failed(ErrorCode code, String detail) {
    permit.release(0);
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
