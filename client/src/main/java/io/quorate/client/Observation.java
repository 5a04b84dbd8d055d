package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.Candidates;
import io.quorate.proto.queue.QueueName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A subscription to an election: first the current leader, or none, then each change of the leader
 * or its value, in order. It survives restarts and leader changes of groups. If the history was
 * compacted meanwhile, it continues with the current state.
 *
 * <p>One thread reads; any thread may close the observation.
 */
public final class Observation implements AutoCloseable {
  private final Kv kv;
  private final QueueName name;
  private final Deque<Optional<Leader>> untold = new ArrayDeque<>();
  private Candidates candidates;

  /** The last delivered fencing token and revision; 0: no leader, -1: nothing delivered yet. */
  private long toldToken = -1;

  private long toldRevision = -1;
  private volatile @Nullable Watch watch;
  private volatile boolean closed;

  Observation(Kv kv, QueueName name) {
    this.kv = kv;
    this.name = name;
    this.candidates = new Candidates(name);
  }

  /**
   * Blocks until the next change, and returns the leader; empty if the election has no leader.
   *
   * @throws QuorateException if the observation was closed or has failed
   */
  public Optional<Leader> next() {
    while (true) {
      Optional<Leader> next = untold.poll();
      if (next != null) {
        return next;
      }
      if (closed) {
        throw ErrorCode.UNAVAILABLE.error("the observation was closed");
      }
      Watch changes = watch;
      if (changes == null) {
        begin();
        continue;
      }
      try {
        apply(changes.next());
      } catch (QuorateException e) {
        if (e.code() != ErrorCode.REVISION_COMPACTED) {
          throw e;
        }
        changes.close();
        watch = null;
      }
    }
  }

  /** Scans the candidates, and starts a watch at the scan's revisions. */
  private void begin() {
    candidates = new Candidates(name);
    ScanRequest scan = ScanRequest.prefix(name.prefix());
    Page page;
    @Nullable String token = null;
    do {
      page = kv.page(scan, ScanRequest.DEFAULT_PAGE_SIZE, token);
      page.items().forEach(item -> candidates.put(entry(item)));

      token = page.nextPageToken();
    } while (token != null);

    Watch opened = kv.watch(WatchRequest.prefix(name.prefix()).after(page.position()));
    watch = opened;
    if (closed) {
      opened.close();
    }
    look();
  }

  private void apply(WatchEvent event) {
    for (WatchEvent.Change change : event.changes()) {
      KeyValue put = change.put();
      if (put == null) {
        candidates.delete(change.key());
      } else {
        candidates.put(entry(put));
      }
    }
    look();
  }

  private static Entry entry(KeyValue record) {
    return new Entry(
        record.key(),
        record.requireValue(),
        record.modRevision(),
        record.createRevision(),
        record.version());
  }

  private void look() {
    Candidate first = candidates.first();
    long token = first == null ? 0 : first.fencingToken();
    long revision = first == null ? 0 : first.entry().modRevision();
    if (token != toldToken || revision != toldRevision) {
      toldToken = token;
      toldRevision = revision;
      untold.add(
          Optional.ofNullable(first)
              .map(it -> new Leader(it.leaseId(), token, it.entry().value(), revision)));
    }
  }

  @Override
  public void close() {
    closed = true;
    Watch open = watch;
    if (open != null) {
      open.close();
    }
  }
}
