package io.quorate.gateway.http;

import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;

/**
 * Backpressure for slow clients: bounds the bytes of request bodies, responses or events that one
 * event loop buffers for them, so that a thousand slow ones don't fill the heap.
 *
 * <p>A tenant may hold as many bytes as remain free. So a single tenant gets half, two get a third
 * each, and some space always remains for another (dynamic thresholds, Choudhury and Hahne, 1998).
 * On its event loop only.
 */
public final class BufferBudget {
  private static final int MIN_SHARES_TO_EVICT = 1_024;

  private final long limitBytes;
  private final Map<Integer, Share> shares = new HashMap<>();
  private long usedBytes;
  private int sharesToEvict = MIN_SHARES_TO_EVICT;

  public BufferBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Returns a tenant's share; callers that need it for every write should cache it. */
  public Share of(int tenantId) {
    Share share = shares.get(tenantId);
    if (share == null) {
      if (shares.size() >= sharesToEvict) {
        evictEmpty();
      }
      share = new Share(tenantId);
      shares.put(tenantId, share);
    }
    return share;
  }

  /** Tenants come and go. Doubling the threshold keeps the amortized cost constant. */
  private void evictEmpty() {
    shares.values().forEach(share -> share.isEvicted = share.bytes == 0);
    shares.values().removeIf(share -> share.isEvicted);
    sharesToEvict = Math.max(MIN_SHARES_TO_EVICT, 2 * shares.size());
  }

  int shareCount() {
    return shares.size();
  }

  public long limitBytes() {
    return limitBytes;
  }

  public long usedBytes() {
    return usedBytes;
  }

  /** One tenant's share of the budget. */
  public final class Share {
    private final int tenantId;
    private long bytes;
    private boolean isEvicted;

    private Share(int tenantId) {
      this.tenantId = tenantId;
    }

    public int tenantId() {
      return tenantId;
    }

    /** A caller may have cached an evicted share, which then stands for its successor. */
    private Share current() {
      return isEvicted ? of(tenantId) : this;
    }

    /** Whether {@link #reserve} would succeed for this many bytes now. */
    public boolean hasRoom(long more) {
      return more <= free();
    }

    /** Half the gap between free and held bytes: each reserved byte also reduces the free ones. */
    private long free() {
      return (limitBytes - usedBytes - current().bytes) >> 1;
    }

    /** Reserves bytes if they are available. */
    public boolean reserve(long more) {
      boolean hasRoom = hasRoom(more);
      if (hasRoom) {
        add(more);
      }
      return hasRoom;
    }

    /**
     * Reserves bytes for a response that can be cut to fit: an eighth of what the tenant could
     * reserve, so that some remains for its next response.
     *
     * @return the bytes reserved; 0 if not even the minimum is available
     */
    public long reservePart(long leastBytes, long mostBytes) {
      long part = Math.min(mostBytes, Math.max(leastBytes, free() / 8));
      return reserve(part) ? part : 0;
    }

    public void release(long less) {
      long held = current().bytes;
      if (less > held) {
        throw new IllegalStateException("releases " + less + " of " + held);
      }
      add(-less);
    }

    /** Charges bytes, even beyond the limit, until their write succeeds or fails. */
    public void sending(long more, Future<?> sent) {
      add(more);
      sent.onComplete(done -> release(more));
    }

    private void add(long more) {
      current().bytes += more;
      usedBytes += more;
    }
  }
}
