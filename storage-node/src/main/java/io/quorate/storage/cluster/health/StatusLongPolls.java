package io.quorate.storage.cluster.health;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.runtime.clock.ClockPoll;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Long polls for this node's wall clock and disk. Both rarely change, so the node checks them
 * itself each second, and responds when the caller's knowledge is outdated. Thread-safe.
 */
public final class StatusLongPolls {
  static final int HOLD_TICKS = 120;

  /** Further calls get their responses at once, so their callers poll. */
  static final int MAX_PENDING = 1_024;

  private record PendingPoll(
      NodeStatus known,
      Supplier<NodeStatus> current,
      BiPredicate<NodeStatus, NodeStatus> isOutdated,
      long lastTick,
      CompletableFuture<NodeStatus> response) {}

  // Guarded by this.
  private final List<PendingPoll> pending = new ArrayList<>();
  private long ticks;
  private boolean closed;

  /** Responds to a request with {@code time_only}. */
  public CompletionStage<NodeStatus> clock(StatusRequest request, String nodeId) {
    return respond(request, () -> ClockPoll.ownReading(nodeId), ClockPoll::isOutdated);
  }

  /** Responds to a request with {@code disk_only}. The supplier must not block. */
  public CompletionStage<NodeStatus> disk(StatusRequest request, Supplier<NodeStatus> current) {
    return respond(request, current, ReplicaDisks::isOutdated);
  }

  private CompletionStage<NodeStatus> respond(
      StatusRequest request,
      Supplier<NodeStatus> current,
      BiPredicate<NodeStatus, NodeStatus> isOutdated) {
    NodeStatus status = current.get();
    synchronized (this) {
      if (closed
          || pending.size() >= MAX_PENDING
          || !request.hasKnown()
          || isOutdated.test(request.getKnown(), status)) {
        return CompletableFuture.completedStage(status);
      }
      CompletableFuture<NodeStatus> response = new CompletableFuture<>();
      pending.add(
          new PendingPoll(request.getKnown(), current, isOutdated, ticks + HOLD_TICKS, response));
      return response;
    }
  }

  /** Ends the polls that are outdated or have waited long enough; to be called every second. */
  public void tick() {
    List<PendingPoll> polls;
    long now;
    synchronized (this) {
      pending.removeIf(poll -> poll.response().isDone());
      polls = List.copyOf(pending);
      now = closed ? Long.MAX_VALUE : ++ticks;
    }
    for (PendingPoll poll : polls) {
      NodeStatus status = poll.current().get();
      if (now >= poll.lastTick() || poll.isOutdated().test(poll.known(), status)) {
        poll.response().complete(status);
      }
    }
  }

  /** Ends all polls, for which the server's shutdown would wait. */
  public void close() {
    synchronized (this) {
      closed = true;
    }
    tick();
  }
}
