package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.ReadCallback;
import io.quorate.storage.data.raft.RaftReplica.Rejection;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches linearizable reads into read-index rounds: while one round is in flight, new reads queue
 * for the next. With a distant quorum, a {@link QuorumPipeline} lets rounds overlap. A read is only
 * served by a round that began after it arrived, which makes it linearizable. Thread-safe; reads
 * are started on the thread that ends their round.
 */
final class ReadRounds {
  private static final Logger LOG = LoggerFactory.getLogger(ReadRounds.class);

  /** One or more reads that wait for a round. Either run or failed is called, once. */
  interface Waiting {
    default int reads() {
      return 1;
    }

    /** Their {@linkplain GroupWork#lineOf line}; 0 for several tenants or an internal read. */
    default int line() {
      return 0;
    }

    /** The estimated {@link Work}. */
    default long cost() {
      return Work.OPERATION;
    }

    /** Runs the reads on the calling thread. */
    void run();

    void failed(ErrorCode code, String detail);
  }

  private final RaftReplica replica;
  private final GroupLimits limits;
  private final GroupClock clock;
  private final Consumer<List<Waiting>> ready;

  // Guarded by this.
  private List<Waiting> gathering = new ArrayList<>();
  private int gatheringReads;
  private final QuorumPipeline pipeline;
  private @Nullable Round current;
  // The current round and the earlier ones, until they complete.
  private final Set<Round> inFlight = new LinkedHashSet<>();
  private @Nullable ErrorCode ended;

  /**
   * @param ready receives the reads whose round has completed; must not block or throw
   */
  ReadRounds(
      RaftReplica replica, GroupLimits limits, GroupClock clock, Consumer<List<Waiting>> ready) {
    this.replica = replica;
    this.limits = limits;
    this.clock = clock;
    this.ready = ready;
    this.pipeline = new QuorumPipeline(replica, clock, this::beginNext);
  }

  void submit(Waiting waiting) {
    Round start = null;
    ErrorCode refused;
    synchronized (this) {
      boolean full = gatheringReads + waiting.reads() > limits.waitingReads();
      refused = ended != null ? ended : full ? ErrorCode.OVERLOADED : null;
      if (refused == null) {
        gathering.add(waiting);
        gatheringReads += waiting.reads();
        start = next();
      }
    }
    if (refused != null) {
      waiting.failed(
          refused,
          refused == ErrorCode.OVERLOADED
              ? "the read queue is full; retry later"
              : refused.title());
    }
    begin(start);
  }

  /** Rejects pending and future reads. */
  void end(ErrorCode code, String detail) {
    List<Waiting> refused;
    List<Round> open;
    synchronized (this) {
      if (ended != null) {
        return;
      }
      ended = code;
      refused = gathering;
      gathering = new ArrayList<>();
      open = List.copyOf(inFlight);
    }
    refused.forEach(read -> read.failed(code, detail));
    open.forEach(round -> round.fail(code, detail));
  }

  /** Returns the round for the queued reads, if it may begin; under the lock. */
  private @Nullable Round next() {
    if (gathering.isEmpty() || !mayBegin()) {
      return null;
    }
    Round round = new Round(gathering);
    current = round;
    inFlight.add(round);
    pipeline.sent();
    gathering = new ArrayList<>();
    gatheringReads = 0;
    return round;
  }

  private boolean mayBegin() {
    return current == null
        || current.isOverdue(limits.roundTimeoutMs())
        || pipeline.admits(inFlight.size());
  }

  private void beginNext() {
    Round start;
    synchronized (this) {
      start = next();
    }
    begin(start);
  }

  private void begin(@Nullable Round round) {
    if (round == null) {
      return;
    }
    try {
      replica.readIndex(round);
    } catch (RuntimeException e) {
      LOG.error("group {}: a read round failed", replica.groupId(), e);
      round.failed(Rejection.FAILED, "the read round failed");
    }
  }

  /** Starts the next round; called before the reads of this one run. */
  private void ended(Round round) {
    Round start;
    synchronized (this) {
      inFlight.remove(round);
      if (current == round) {
        current = null;
      }
      start = next();
    }
    begin(start);
  }

  private final class Round implements ReadCallback {
    private final List<Waiting> reads;
    private final long startedNanos = clock.nanoTime();
    private final AtomicBoolean isAnswered = new AtomicBoolean();

    Round(List<Waiting> reads) {
      this.reads = reads;
    }

    boolean isOverdue(long timeoutMs) {
      return clock.nanoTime() - startedNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    @Override
    public void ready() {
      if (isAnswered.compareAndSet(false, true)) {
        ended(this);
        ready.accept(reads);
      }
    }

    @Override
    public void failed(Rejection reason, String detail) {
      fail(reason.code(), detail);
    }

    void fail(ErrorCode code, String detail) {
      if (isAnswered.compareAndSet(false, true)) {
        ended(this);
        reads.forEach(read -> read.failed(code, detail));
      }
    }
  }
}
