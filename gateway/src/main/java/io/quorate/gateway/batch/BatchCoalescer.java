package io.quorate.gateway.batch;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides how long the batchers of one event loop linger for more operations, and for each other,
 * before they send.
 *
 * <p>A frame has a fixed cost on the gateway, on the leader and, as a log entry, on every replica:
 * as much as a dozen operations. Clients that have just got their responses are about to send
 * again, and the first of them should not get a frame to itself. Frames to several groups that
 * leave together also share wake-ups, packets and syncs on the nodes, which host many groups. So
 * batchers send together, once all frames are back and as many operations are pending as before.
 *
 * <p>A batcher lingers at most one average round trip, counted from its last reply: a request to an
 * idle batcher does not wait, and a slow group delays the others by no more than that. Lingering is
 * suspended for a while when it brings no more operations.
 *
 * <p>On its event loop only.
 */
final class BatchCoalescer {
  private static final long MAX_PAUSE_NANOS = 10_000_000;
  private static final int MAX_PATIENCE = 8;
  private static final int REST_FRAMES = 64;

  private final List<Member> members = new ArrayList<>();
  private int frames;
  private int operationsInFrames;
  private int waiting;

  /** Estimate of the usual number of concurrent operations, in flight and queued. */
  private int usual;

  private int patience = 2;
  private int rest;

  /**
   * Adds a batcher.
   *
   * @param pump sends the batcher's queued operations, if it may send
   */
  Member join(Runnable pump) {
    Member member = new Member(pump);
    members.add(member);
    return member;
  }

  private void learn(boolean wasWorthIt) {
    patience = Math.min(MAX_PATIENCE, wasWorthIt ? patience + 1 : patience - 1);
    if (patience <= 0) {
      patience = 1;
      rest = REST_FRAMES;
    }
  }

  /** One batcher's state in the coalescer. */
  final class Member {
    private final Runnable pump;
    private long frameNanos;
    private long untilNanos;
    private boolean pausing;
    private int waitingAtPause;

    private Member(Runnable pump) {
      this.pump = pump;
    }

    void leave() {
      members.remove(this);
    }

    /** Adjusts the count of queued operations; negative when some leave the queue. */
    void waiting(int more) {
      waiting += more;
    }

    void sent(int operations) {
      frames++;
      operationsInFrames += operations;
      usual = Math.max(operationsInFrames + waiting, usual - usual / 8 - 1);
      rest = Math.max(0, rest - 1);
    }

    void answered(int operations, long tookNanos, long nowNanos) {
      frames--;
      operationsInFrames -= operations;
      frameNanos = frameNanos == 0 ? tookNanos : (7 * frameNanos + tookNanos) / 8;
      untilNanos = nowNanos + Math.min(MAX_PAUSE_NANOS, frameNanos);
    }

    /**
     * Returns the longest time to linger before sending. On 0 the batcher sends now, and the other
     * lingering batchers are released with it.
     */
    long pauseNanos(long nowNanos) {
      boolean isComplete = frames == 0 && waiting >= usual;
      boolean mayWait = !isComplete && rest == 0 && frameNanos > 0;
      long left = mayWait ? Math.max(0, untilNanos - nowNanos) : 0;
      if (left > 0) {
        if (!pausing) {
          pausing = true;
          waitingAtPause = waiting;
        }
      } else {
        if (pausing) {
          pausing = false;
          learn(isComplete || 4 * (waiting - waitingAtPause) >= waiting);
        }
        members.forEach(member -> member.release(nowNanos));
      }
      return left;
    }

    private void release(long nowNanos) {
      if (pausing) {
        pausing = false;
        untilNanos = nowNanos;
        pump.run();
      }
    }
  }
}
