package io.quorate.storage.data.apply;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The outcomes of the last tagged frames that this replica has applied. If it becomes the leader,
 * it tells a gateway what has happened to a frame whose reply was lost.
 *
 * <p>It is no part of the replicated state, so it costs a write almost nothing. It only knows less
 * after a restart or a snapshot. A new term's frames don't evict those of earlier terms, because
 * those are the ones that gateways look for. Thread-safe.
 */
public final class RecentFrames {
  private static final int MAX_FRAMES = 256;
  private static final long MAX_BYTES = 2 << 20;
  private static final int RESULT_BYTES = 48;
  private static final Outcome NOT_LOGGED = new Outcome.Refused(ErrorCode.OVERLOADED);

  private final Window current = new Window();
  private final Window earlier = new Window();

  /** By the sender's bits of an id, the index after which none of its frames is missing. */
  private final long[] completeAfter = new long[1 << FrameTag.SENDER_BITS];

  private long currentTerm;

  private record Applied(Command.Frame frame, long index, List<Outcome> outcomes, long bytes) {}

  /** The newest frames that fit into the bounds, and at least one. */
  private final class Window {
    final Deque<Applied> frames = new ArrayDeque<>();
    long bytes;

    void add(Applied applied) {
      frames.addLast(applied);
      bytes += applied.bytes;
      while (frames.size() > MAX_FRAMES || (bytes > MAX_BYTES && frames.size() > 1)) {
        Applied evicted = removeOldest();
        int sender = senderOf(evicted.frame.id());
        completeAfter[sender] = Math.max(completeAfter[sender], evicted.index);
      }
    }

    Applied removeOldest() {
      Applied oldest = frames.removeFirst();
      bytes -= oldest.bytes;
      return oldest;
    }
  }

  /** Begins with the entries after that index. */
  RecentFrames(long appliedIndex) {
    Arrays.fill(completeAfter, appliedIndex);
  }

  /** Records the frames of an applied entry. */
  synchronized void add(
      List<Command> commands, List<CommandResult> results, long index, long term) {
    while (term != currentTerm && !current.frames.isEmpty()) {
      earlier.add(current.removeOldest());
    }
    currentTerm = term;
    for (int i = 0; i < commands.size(); i++) {
      if (commands.get(i) instanceof Command.Frame frame) {
        int count = frame.logged().cardinality();
        List<Outcome> outcomes = new ArrayList<>(count);
        long bytes = 0;
        while (outcomes.size() < count) {
          Outcome outcome = ((CommandResult.Data) results.get(++i)).outcome();
          outcomes.add(outcome);
          bytes +=
              RESULT_BYTES
                  + (outcome instanceof Outcome.Committed txn ? bytesOf(txn.results()) : 0);
        }
        current.add(new Applied(frame, index, outcomes, bytes));
      }
    }
  }

  /**
   * What has happened to a frame: its outcomes up to the last one that was logged, or none if it
   * will never be applied. Empty if this replica can't tell.
   *
   * @param leader its term as the leader, all of whose earlier entries it has applied, and the
   *     index that readers see
   */
  public synchronized Optional<List<Outcome>> outcomesOf(FrameTag tag, FrameTag.Seen leader) {
    Applied found =
        Stream.concat(earlier.frames.stream(), current.frames.stream())
            .filter(applied -> applied.frame.id() == tag.id())
            .findAny()
            .orElse(null);
    if (found == null) {
      boolean isCertain =
          leader.term() > tag.seen().term()
              && completeAfter[senderOf(tag.id())] <= tag.seen().index();
      return isCertain ? Optional.of(List.of()) : Optional.empty();
    } else if (found.index > leader.index()) {
      return Optional.empty();
    }
    BitSet logged = found.frame.logged();
    Iterator<Outcome> next = found.outcomes.iterator();
    return Optional.of(
        IntStream.range(0, logged.length())
            .mapToObj(i -> logged.get(i) ? next.next() : NOT_LOGGED)
            .toList());
  }

  private static int senderOf(long id) {
    return (int) (id & ((1 << FrameTag.SENDER_BITS) - 1));
  }

  private static long bytesOf(List<StepResult> results) {
    long bytes = (long) RESULT_BYTES * results.size();
    for (StepResult result : results) {
      bytes +=
          switch (result) {
            case StepResult.Got(Entry entry) -> entry == null ? 0 : entry.bytes();
            case StepResult.Rows rows ->
                rows.entries().stream().mapToLong(row -> RESULT_BYTES + row.bytes()).sum();
            case StepResult.Nested nested -> bytesOf(nested.results());
            case StepResult.Written _, StepResult.Deleted _, StepResult.Counted _ -> 0;
          };
    }
    return bytes;
  }
}
