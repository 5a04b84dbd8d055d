package io.quorate.proto.key;

/**
 * Maps a key to its shard: {@code XXH64(routing part, seed 0) mod shards}.
 *
 * <p>The routing part is the text between the first <code>{</code> and the next <code>}</code> when
 * that is not empty, else the whole key, so that <code>{order-7}/lines/1</code> and <code>
 * {order-7}/total</code> share a shard. The number of shards is a power of two, so the modulus is a
 * mask. Golden vectors: {@code shard-vectors.txt} in this module's test resources.
 */
public final class Shards {
  /** Tenants choose their number of shards at creation; it is a power of two up to this. */
  public static final int MAX_SHARDS = 1 << 14;

  private Shards() {}

  /** The shard of a key, from 0 to {@code shards - 1}. */
  public static int shardOf(byte[] key, int shards) {
    requireCount(shards);
    if (shards == 1) {
      return 0;
    }
    int open = indexOf(key, (byte) '{', 0);
    int close = closing(key, open);
    int from = close < 0 ? 0 : open + 1;
    int to = close < 0 ? key.length : close;
    return (int) (XxHash64.hash(key, from, to - from) & (shards - 1));
  }

  /**
   * The shard that holds all keys of a range, or -1 if the bounds don't determine one. They do if
   * the range has only one key, or if their common prefix contains a whole routing part.
   *
   * @param end exclusive; empty: no end
   */
  public static int shardOfRange(byte[] start, byte[] end, int shards) {
    requireCount(shards);
    if (shards == 1) {
      return 0;
    }
    if (KeyRange.isOneKey(start, end)) {
      return shardOf(start, shards);
    }
    byte[] prefix = KeyPrefix.ofRange(start, end);
    return closing(prefix, indexOf(prefix, (byte) '{', 0)) < 0 ? -1 : shardOf(prefix, shards);
  }

  private static void requireCount(int shards) {
    if (shards < 1 || shards > MAX_SHARDS || Integer.bitCount(shards) != 1) {
      throw new IllegalArgumentException("shards must be a power of two up to " + MAX_SHARDS);
    }
  }

  /**
   * The index of the brace that closes the routing part at {@code open}; -1 if it is not closed.
   */
  private static int closing(byte[] key, int open) {
    int close = open < 0 ? -1 : indexOf(key, (byte) '}', open + 1);
    return close > open + 1 ? close : -1;
  }

  private static int indexOf(byte[] key, byte wanted, int from) {
    for (int i = from; i < key.length; i++) {
      if (key[i] == wanted) {
        return i;
      }
    }
    return -1;
  }
}
