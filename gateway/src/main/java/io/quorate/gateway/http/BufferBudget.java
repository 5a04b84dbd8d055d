package io.quorate.gateway.http;

import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;

/**
 * Backpressure for slow clients: bounds the bytes of request bodies, responses or events that one
 * event loop buffers for them, so that a thousand slow ones don't fill the heap.
 *
 * <p>A tenant may hold as much as is still free. So one alone gets half, two get a third each, and
 * something is always left for the next (dynamic thresholds, Choudhury and Hahne, 1998). On its
 * event loop only.
 */
public final class BufferBudget {
  private final long limitBytes;
  private final Map<Integer, Share> shares = new HashMap<>();
  private long usedBytes;

  public BufferBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** A tenant's part; to be kept by who needs it for every write to every client. */
  public Share of(int tenantId) {
    return shares.computeIfAbsent(tenantId, none -> new Share());
  }

  public long usedBytes() {
    return usedBytes;
  }

  /** What one tenant has of it. */
  public final class Share {
    private long bytes;

    private Share() {}

    /** Whether {@link #reserve} would take so much now. */
    public boolean hasRoom(long more) {
      return more <= free();
    }

    /** Half of what is lacking to have as much as is free: what is taken is free no more. */
    private long free() {
      return (limitBytes - usedBytes - bytes) >> 1;
    }

    /** Takes room if there is any. */
    public boolean reserve(long more) {
      boolean hasRoom = hasRoom(more);
      if (hasRoom) {
        add(more);
      }
      return hasRoom;
    }

    /**
     * Takes room for a response that may be as short as it has to: an eighth of what the tenant
     * could have, so that there is always some for its next one.
     *
     * @return how much; 0 when there is not even the least
     */
    public long reservePart(long leastBytes, long mostBytes) {
      long part = Math.min(mostBytes, Math.max(leastBytes, free() / 8));
      return reserve(part) ? part : 0;
    }

    public void release(long less) {
      if (less > bytes) {
        throw new IllegalStateException("releases " + less + " of " + bytes);
      }
      add(-less);
    }

    /** Counts bytes until they were sent, or will not be, whether there is room or not. */
    public void sending(long more, Future<?> sent) {
      add(more);
      sent.onComplete(done -> release(more));
    }

    private void add(long more) {
      bytes += more;
      usedBytes += more;
    }
  }
}
