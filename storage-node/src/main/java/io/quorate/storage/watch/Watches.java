package io.quorate.storage.watch;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.apply.GroupStateMachine;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.reads.ReadTask;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Pending long polls for changes, at the leader of one group: they notify watchers when a key in
 * their range changes.
 *
 * <p>There are no subscriptions: a watcher requests the changes after its last known revision, and
 * gets a response when there are any. So a new leader has no state to take over, a slow watcher
 * buffers nothing here, and a busy one gets changes in batches. After publishing a batch, the apply
 * thread looks up its keys in the watched ranges; each matching poll then reads its changes from
 * the history, on the executor.
 *
 * <p>No change is missed: a poll is added to the index before it reads the published position, and
 * the keys of every later batch are looked up after that batch is published. Thread-safe.
 */
public final class Watches {
  /** The maximum number of pending long polls in one group. */
  static final int MAX_WAITING = 200_000;

  /** The cost of one poll's history read, in gets. */
  private static final int LOOK_COST = 4;

  private final GroupStateMachine machine;
  private final Executor executor;
  private final ToLongFunction<Position> nowMs;
  private final LongSupplier nanoTime;
  private final Function<Throwable, ErrorCode> codeOf;

  /** Keyed by sequence number, so that the iteration order is deterministic in simulations. */
  private final Map<Long, Question> waiting = new ConcurrentHashMap<>();

  private final AtomicLong asked = new AtomicLong();

  /** Guarded by itself. */
  private final IntervalIndex<Question> index = new IntervalIndex<>();

  /** Keys changed by the batch that is being applied; apply thread only. */
  private List<byte[]> changedKeys = new ArrayList<>();

  /** The keys of all batches up to this revision were looked up in the index. */
  private volatile long lookedUpTo;

  /**
   * Creates the watch registry of one group.
   *
   * @param executor reads changes; bounded: polls that it rejects fail as overloaded
   * @param nowMs the group's time at a position
   * @param codeOf maps a read failure to an error code
   */
  public Watches(
      GroupStateMachine machine,
      Executor executor,
      ToLongFunction<Position> nowMs,
      LongSupplier nanoTime,
      Function<Throwable, ErrorCode> codeOf) {
    this.machine = machine;
    this.executor = executor;
    this.nowMs = nowMs;
    this.nanoTime = nanoTime;
    this.codeOf = codeOf;
    this.lookedUpTo = machine.position().revision();
  }

  /**
   * Starts a long poll: replies as soon as there are changes, or with an empty page on timeout.
   *
   * @param asked must name a revision that this replica has; the replica must be the leader
   */
  public void ask(ReadOperation.Changes asked, Consumer<Reply<ReadResult>> done) {
    if (waiting.size() >= MAX_WAITING) {
      done.accept(
          new Reply.Failed<>(
              ErrorCode.OVERLOADED, "too many pending watches at this node; retry later"));
      return;
    }
    Question question = new Question(asked, done);
    if (asked.waitMs() > 0) {
      question.enter();
    }
    boolean hasNews = machine.position().revision() > asked.after();
    if (asked.waitMs() == 0 || hasNews || question.mustLookAgain()) {
      question.startLooking();
    }
  }

  /** Records a changed key of a tenant. On the apply thread, before the batch is published. */
  public void changed(byte[] storeKey) {
    changedKeys.add(storeKey);
  }

  /** Wakes the polls that match the published batch. On the apply thread. */
  public void published(Position position) {
    long before = lookedUpTo;
    if (!changedKeys.isEmpty()) {
      List<byte[]> keys = changedKeys;
      changedKeys = new ArrayList<>();
      if (!waiting.isEmpty()) {
        matching(keys).forEach(question -> question.look(before));
      }
    }
    lookedUpTo = position.revision();
  }

  private Set<Question> matching(List<byte[]> storeKeys) {
    Set<Question> found = new LinkedHashSet<>();
    synchronized (index) {
      for (byte[] storeKey : storeKeys) {
        index.forEachWith(
            WatchedRange.keyOf(storeKey),
            question -> {
              if (question.range.hasShardOf(storeKey)) {
                found.add(question);
              }
            });
      }
    }
    return found;
  }

  /** Completes timed-out polls with an empty page; to be called periodically. */
  public void endLongWaits() {
    long now = nanoTime.getAsLong();
    for (Question question : waiting.values()) {
      if (now - question.deadlineNanos >= 0) {
        question.giveUp(lookedUpTo);
      }
    }
  }

  /** Fails all pending polls, because this replica lost leadership or is closed. */
  public void end(ErrorCode code, String detail) {
    for (Question question : waiting.values()) {
      question.finish(new Reply.Failed<>(code, detail));
    }
  }

  /** The number of pending long polls. */
  public int waiting() {
    return waiting.size();
  }

  /** One long poll; it gets exactly one reply. */
  private final class Question {
    private final long number = Watches.this.asked.incrementAndGet();
    private final ReadOperation.Changes asked;
    private final Consumer<Reply<ReadResult>> done;
    private final WatchedRange range;
    private final long deadlineNanos;

    private volatile long known;
    private volatile boolean answered;
    // Guarded by this.
    private boolean looking = true; // Until it is known whether there is something to read.
    private boolean lookAgain;
    private IntervalIndex.@Nullable Node<Question> node;

    Question(ReadOperation.Changes asked, Consumer<Reply<ReadResult>> done) {
      this.asked = asked;
      this.done = done;
      this.range = WatchedRange.of(asked);
      this.known = asked.after();
      this.deadlineNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(asked.waitMs());
    }

    void enter() {
      synchronized (index) {
        IntervalIndex.Node<Question> entered = index.add(range.start(), range.end(), this);
        synchronized (this) {
          node = entered;
        }
      }
      waiting.put(number, this);
      if (answered) {
        waiting.remove(number);
      }
    }

    /**
     * Schedules a history read, because a key in the range has changed.
     *
     * @param lookedUp the keys of all batches up to this revision were already looked up
     */
    void look(long lookedUp) {
      synchronized (this) {
        if (answered || looking) {
          lookAgain = true;
          return;
        }
        looking = true;
        known = Math.max(known, lookedUp);
      }
      startLooking();
    }

    void startLooking() {
      try {
        executor.execute(new ReadTask(asked.tenantId(), LOOK_COST, this::read, this::refuse));
      } catch (RejectedExecutionException e) {
        refuse();
      }
    }

    private void refuse() {
      finish(new Reply.Failed<>(ErrorCode.OVERLOADED, "too many reads in progress; retry later"));
    }

    private void read() {
      try {
        do {
          readPages();
        } while (mustLookAgain());
      } catch (Throwable e) {
        ErrorCode code = codeOf.apply(e);
        finish(new Reply.Failed<>(code, code.title()));
      }
    }

    /** Reads pages until there is a reply to send, or the published revision is reached. */
    private void readPages() {
      while (!answered) {
        try (StateView view = machine.view()) {
          ReadResult result =
              ChangePages.read(view, asked, known, nowMs.applyAsLong(view.position()));
          if (!(result instanceof ReadResult.Changed changed)
              || !changed.changes().isEmpty()
              || asked.waitMs() == 0) {
            finish(Reply.of(result));
            return;
          }
          known = changed.upTo();
          if (changed.upTo() >= view.position().revision()) {
            return;
          }
        }
      }
    }

    /** Whether another read is needed; if not, the poll goes back to waiting. */
    synchronized boolean mustLookAgain() {
      looking = lookAgain && !answered;
      lookAgain = false;
      return looking;
    }

    /** Times out with an empty page, unless a read is in progress. */
    void giveUp(long lookedUp) {
      long upTo;
      synchronized (this) {
        if (looking) {
          return;
        }
        upTo = Math.max(known, lookedUp);
      }
      finish(Reply.of(new ReadResult.Changed(upTo, List.of())));
    }

    void finish(Reply<ReadResult> reply) {
      IntervalIndex.Node<Question> entered;
      synchronized (this) {
        if (answered) {
          return;
        }
        answered = true;
        entered = node;
      }
      if (entered != null) {
        synchronized (index) {
          index.remove(entered);
        }
        waiting.remove(number);
      }
      done.accept(reply);
    }
  }
}
