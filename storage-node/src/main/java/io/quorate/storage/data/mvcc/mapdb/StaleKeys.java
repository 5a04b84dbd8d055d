package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * The keys in which the copy of a {@link TreeRebuild} may differ from its tree. It omits keys that
 * the scan has yet to read, and forgets those that came and went behind it, so a queue counts only
 * with its backlog. Guarded by the tree's write lock.
 */
final class StaleKeys {
  private final TreeRebuild.Limits limits;

  /** For each key, whether the copy certainly lacks it. */
  private TreeMap<byte[], Boolean> keys = new TreeMap<>(Arrays::compareUnsigned);

  /** The keys of the current catch-up round, which may enter the copy at any moment. */
  private Set<byte[]> round = Set.of();

  /** The first key that the scan has not read; null after its end. */
  private byte @Nullable [] cursor = new byte[0];

  private boolean isReading;
  private long bytes;
  private volatile boolean isTooMuch;

  StaleKeys(TreeRebuild.Limits limits) {
    this.limits = limits;
  }

  void changed(byte[] key, boolean isCreated, boolean isDeleted) {
    boolean isBehind = cursor == null || Arrays.compareUnsigned(key, cursor) < 0;
    if (isTooMuch || !(isBehind || isReading)) {
      return;
    }
    if (keys.putIfAbsent(key, isCreated && isBehind && !round.contains(key)) == null) {
      bytes += key.length;
    }
    if (isDeleted && keys.remove(key, true)) {
      bytes -= key.length;
    }
    if (keys.size() > limits.changedKeys() || bytes > limits.changedBytes()) {
      isTooMuch = true;
      keys.clear();
    }
  }

  /** Tracks all keys until {@link #endChunk}, since the chunk's end is not known yet. */
  void beginChunk() {
    isReading = true;
  }

  void endChunk(byte @Nullable [] last) {
    isReading = false;
    cursor = last == null ? null : Keys.successor(last);
    if (last != null) {
      Map<byte[], Boolean> ahead = keys.tailMap(last, false);
      ahead.keySet().forEach(key -> bytes -= key.length);
      ahead.clear();
    }
  }

  /** Takes the keys, which the caller must copy before its next call. */
  Set<byte[]> nextRound() {
    requireWithinLimits();
    round = keys.keySet();
    keys = new TreeMap<>(Arrays::compareUnsigned);
    bytes = 0;
    return round;
  }

  /** Needs no lock. */
  void requireWithinLimits() {
    if (isTooMuch) {
      throw new CancellationException("too much of it is written");
    }
  }
}
