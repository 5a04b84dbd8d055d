package io.quorate.storage.data.watch;

import io.quorate.model.watch.IntervalIndex;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.LastCommit;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.reads.ReadTask;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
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
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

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
  /** The heap that a long poll takes, apart from its keys and its list of shards. */
  private static final int POLL_BYTES = 640;

  private static final int GAP_BYTES = 192;

  /** How often a read starts again because a compaction has overtaken it. */
  private static final int MAX_RESTARTS = 3;

  private final GroupStateMachine machine;
  private final MemoryAccount memory;
  private final Executor executor;

  /** The estimated work of a page, by tenant. */
  private final IntToLongFunction pageWork;

  private final Supplier<HistoryWindows> windows;
  private final ToLongFunction<Position> nowMs;
  private final LongSupplier nanoTime;
  private final Function<Throwable, ErrorCode> codeOf;

  /** Keyed by sequence number, so that the iteration order is deterministic in simulations. */
  private final Map<Long, LongPoll> pending = new ConcurrentHashMap<>();

  private final AtomicLong sequence = new AtomicLong();

  /** Guarded by itself. */
  private final IntervalIndex<LongPoll> index = new IntervalIndex<>();

  /** Keys changed by the batch that is being applied; apply thread only. */
  private List<byte[]> changedKeys = new ArrayList<>();

  /** Tenants whose shards the batch may pause or move; apply thread only. */
  private final Set<Integer> rerouted = new HashSet<>();

  /** The keys of all batches up to this revision were looked up in the index. */
  private volatile long matchedUpTo;

  /**
   * Creates the watch registry of one group.
   *
   * @param memory bounds the pending polls: those that it rejects fail as overloaded
   * @param executor reads changes; bounded: polls that it rejects fail as overloaded
   * @param nowMs the group's time at a position
   * @param codeOf maps a read failure to an error code
   */
  public Watches(
      GroupStateMachine machine,
      MemoryAccount memory,
      Executor executor,
      IntToLongFunction pageWork,
      Supplier<HistoryWindows> windows,
      ToLongFunction<Position> nowMs,
      LongSupplier nanoTime,
      Function<Throwable, ErrorCode> codeOf) {
    this.machine = machine;
    this.memory = memory;
    this.executor = executor;
    this.pageWork = pageWork;
    this.windows = windows;
    this.nowMs = nowMs;
    this.nanoTime = nanoTime;
    this.codeOf = codeOf;
    this.matchedUpTo = machine.position().revision();
  }

  /**
   * Starts a long poll: replies as soon as there are changes, or with an empty page on timeout.
   *
   * @param request must name a revision that this replica has; the replica must be the leader
   */
  public void poll(ReadOperation.Changes request, Consumer<Reply<ReadResult>> done) {
    LongPoll poll = new LongPoll(request, done);
    if (!memory.tryReserve(heapBytes(request))) {
      done.accept(
          new Reply.Failed<>(
              ErrorCode.OVERLOADED, "too many pending watches at this node; retry later"));
      return;
    }
    if (request.waitMs() > 0) {
      poll.register();
    }
    boolean hasNewRevisions = machine.position().revision() > request.after();
    if (request.waitMs() == 0 || hasNewRevisions || poll.mustReadAgain()) {
      poll.scheduleRead();
    }
  }

  /** The keys and shards are held twice: in the request and in the watched range. */
  private static long heapBytes(ReadOperation.Changes request) {
    return POLL_BYTES
        + request.ranges().stream()
            .mapToLong(keys -> 2L * (keys.start().length + keys.end().length))
            .sum()
        + (long) GAP_BYTES * request.gaps().size()
        + 2L * Integer.BYTES * request.shards().length;
  }

  /**
   * Records a changed key of a tenant, or its {@link LastCommit}. On the apply thread, before the
   * batch is published.
   */
  public void changed(byte[] storeKey) {
    changedKeys.add(storeKey);
  }

  /** Records that the batch may pause a tenant or move its shards. On the apply thread. */
  public void rerouted(int tenantId) {
    rerouted.add(tenantId);
  }

  /** Wakes the polls that match the published batch. On the apply thread. */
  public void published(Position position) {
    long before = matchedUpTo;
    if (!changedKeys.isEmpty()) {
      List<byte[]> keys = changedKeys;
      changedKeys = new ArrayList<>();
      if (!pending.isEmpty()) {
        matching(keys).forEach(poll -> poll.wake(before));
      }
    }
    if (!rerouted.isEmpty()) {
      endReroutedPolls(before);
    }
    matchedUpTo = position.revision();
  }

  /**
   * A poll of the old shards must not report a later revision: its watch would skip the new ones.
   */
  private void endReroutedPolls(long before) {
    for (LongPoll poll : pending.values()) {
      if (rerouted.contains(poll.request.tenantId())) {
        poll.timeOut(before);
        poll.wake(before);
      }
    }
    rerouted.clear();
  }

  private Set<LongPoll> matching(List<byte[]> storeKeys) {
    Set<LongPoll> found = new LinkedHashSet<>();
    synchronized (index) {
      for (byte[] storeKey : storeKeys) {
        index.forEachWith(
            WatchedRange.keyOf(storeKey),
            poll -> {
              if (StoreKeys.isOwn(storeKey) || poll.range.hasShardOf(storeKey)) {
                found.add(poll);
              }
            });
      }
    }
    return found;
  }

  /** Completes timed-out polls with an empty page; to be called periodically. */
  public void expirePolls() {
    long now = nanoTime.getAsLong();
    for (LongPoll poll : pending.values()) {
      if (now - poll.deadlineNanos >= 0) {
        poll.timeOut(matchedUpTo);
      }
    }
  }

  /** Times out the polls of exactly one range now, and returns the revision that they report. */
  public long endPolls(ReadOperation.EndPolls request) {
    WatchedRange range =
        WatchedRange.of(request.tenantId(), request.start(), request.end(), new int[0]);
    List<LongPoll> found = new ArrayList<>();
    long matched = matchedUpTo;
    synchronized (index) {
      index.forEachWith(range.start(), found::add);
    }
    for (LongPoll poll : found) {
      if (Arrays.equals(poll.range.start(), range.start())
          && Arrays.equals(poll.range.end(), range.end())) {
        poll.timeOut(matched);
      }
    }
    return matched;
  }

  /** Fails all pending polls, because this replica lost leadership or is closed. */
  public void failAll(ErrorCode code, String detail) {
    for (LongPoll poll : pending.values()) {
      poll.complete(new Reply.Failed<>(code, detail));
    }
  }

  /** The number of pending long polls. */
  public int pending() {
    return pending.size();
  }

  /** One long poll; it gets exactly one reply. */
  private final class LongPoll {
    private final long number = sequence.incrementAndGet();
    private final ReadOperation.Changes request;
    private final Consumer<Reply<ReadResult>> done;
    private final WatchedRange range;
    private final long deadlineNanos;

    private volatile long scannedUpTo;
    private volatile boolean completed;
    // Guarded by this.
    private boolean reading = true; // Until it is known whether there is something to read.
    private boolean readAgain;
    private List<IntervalIndex.Node<LongPoll>> nodes = List.of();

    LongPoll(ReadOperation.Changes request, Consumer<Reply<ReadResult>> done) {
      this.request = request;
      this.done = done;
      this.range = WatchedRange.of(request);
      this.scannedUpTo = request.after();
      this.deadlineNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(request.waitMs());
    }

    void register() {
      List<IntervalIndex.Node<LongPoll>> registered = new ArrayList<>(1);
      synchronized (index) {
        for (KeyRange keys : request.ranges()) {
          WatchedRange indexed =
              WatchedRange.of(request.tenantId(), keys.start(), keys.end(), range.shards());
          registered.add(index.add(indexed.start(), indexed.end(), this));
        }
        if (request.filter().transactions()) {
          registered.add(indexByLastCommit());
        }
        synchronized (this) {
          nodes = registered;
        }
      }
      pending.put(number, this);
      if (completed) {
        pending.remove(number);
      }
    }

    /** Each part of a transaction over several groups writes that record, whatever its keys are. */
    private IntervalIndex.Node<LongPoll> indexByLastCommit() {
      byte[] key = WatchedRange.keyOf(LastCommit.storeKey(request.tenantId()));
      return index.add(key, Keys.successor(key), this);
    }

    /**
     * Schedules a history read, because a key in the range has changed.
     *
     * @param matched the keys of all batches up to this revision were already looked up
     */
    void wake(long matched) {
      synchronized (this) {
        if (completed || reading) {
          readAgain = true;
          return;
        }
        reading = true;
        scannedUpTo = Math.max(scannedUpTo, matched);
      }
      scheduleRead();
    }

    void scheduleRead() {
      try {
        executor.execute(
            new ReadTask(
                request.tenantId(),
                pageWork.applyAsLong(request.tenantId()),
                this::read,
                this::reject));
      } catch (RejectedExecutionException e) {
        reject();
      }
    }

    private void reject() {
      complete(new Reply.Failed<>(ErrorCode.OVERLOADED, "too many reads in progress; retry later"));
    }

    private void read() {
      try {
        do {
          readPages();
        } while (mustReadAgain());
      } catch (Throwable e) {
        ErrorCode code = codeOf.apply(e);
        complete(new Reply.Failed<>(code, code.title()));
      }
    }

    /** Reads pages until there is a reply to send, or the published revision is reached. */
    private void readPages() {
      int restarts = 0;
      while (!completed) {
        try (StateView view = machine.view()) {
          ReadResult result =
              ChangePages.read(
                  view, request, scannedUpTo, windows.get(), nowMs.applyAsLong(view.position()));
          int tenantId = request.tenantId();
          if (!machine.ownership().pause(tenantId).equals(view.ownership().pause(tenantId))) {
            continue; // The page may be newer than the view, and have writes of the pause.
          }
          if (!(result instanceof ReadResult.Changed changed)
              || !changed.isEmpty()
              || request.waitMs() == 0) {
            complete(Reply.of(result));
            return;
          }
          scannedUpTo = changed.upTo();
          if (changed.upTo() >= view.position().revision()) {
            return;
          }
        } catch (RevisionException e) {
          if (++restarts > MAX_RESTARTS) {
            throw e;
          }
        }
      }
    }

    /** Whether another read is needed; if not, the poll goes back to waiting. */
    synchronized boolean mustReadAgain() {
      reading = readAgain && !completed;
      readAgain = false;
      return reading;
    }

    /** Times out with an empty page, unless a read is in progress. */
    void timeOut(long matched) {
      long upTo;
      synchronized (this) {
        if (reading) {
          return;
        }
        upTo = Math.max(scannedUpTo, matched);
      }
      complete(Reply.of(new ReadResult.Changed(upTo, List.of())));
    }

    void complete(Reply<ReadResult> reply) {
      List<IntervalIndex.Node<LongPoll>> registered;
      synchronized (this) {
        if (completed) {
          return;
        }
        completed = true;
        registered = nodes;
      }
      if (!registered.isEmpty()) {
        synchronized (index) {
          registered.forEach(index::remove);
        }
        pending.remove(number);
      }
      memory.release(heapBytes(request));
      done.accept(reply);
    }
  }
}
