package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Iterator;
import io.quorate.storage.data.raft.RaftReplica.Proposal;
import io.quorate.storage.data.raft.StateMachine.EntryRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A batch of committed entries for the state machine: a slice of what JRaft delivers at once, which
 * after a start is the whole log. It ends after {@link #MAX_BYTES}, so that progress is published,
 * or when the replica stops. On the leader, entry and proposal come from the proposal's closure
 * without a copy. Used by the apply thread.
 */
final class CommittedRun implements EntryRun {
  static final int MAX_BYTES = 4 << 20;

  private final Iterator entries;
  private final List<Proposal> taken = new ArrayList<>();
  private final BooleanSupplier stopped;
  private long bytes;
  private boolean ended;
  private long index;
  private long term;
  private byte[] entry = new byte[0];
  private @Nullable Proposal proposal;

  CommittedRun(Iterator entries, BooleanSupplier stopped) {
    this.entries = entries;

    this.stopped = stopped;
  }

  @Override
  public boolean next() {
    if (stopped.getAsBoolean() || !entries.hasNext() || bytes >= MAX_BYTES) {
      ended = true;
      return false;
    }
    read();
    bytes += entry.length;
    entries.next();
    return true;
  }

  /** Whether the state machine consumed the whole batch. */
  boolean hasEnded() {
    return ended;
  }

  private void read() {
    index = entries.getIndex();
    term = entries.getTerm();
    proposal = null;
    if (entries.done() instanceof ProposalClosure closure) {
      entry = closure.entry();
      proposal = closure.take();
      if (proposal != null) {
        taken.add(proposal);
      }
    } else {
      entry = bytes(entries.getData());
    }
  }

  /** Returns the buffer's bytes, without a copy if it wraps a whole array. */
  static byte[] bytes(ByteBuffer data) {
    if (data.hasArray() && data.arrayOffset() == 0 && data.remaining() == data.array().length) {
      return data.array();
    }
    byte[] copy = new byte[data.remaining()];
    data.duplicate().get(copy);
    return copy;
  }

  /** Reports an unknown outcome to the proposals handed out, after the state machine threw. */
  void failed(String detail) {
    taken.forEach(p -> p.lost(detail));
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public byte[] entry() {
    return entry;
  }

  @Override
  public @Nullable Proposal proposal() {
    return proposal;
  }
}
