package io.quorate.cli.bench.workload;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Distinct values of one size: slices of a pool of random letters and digits. They do not compress
 * unrealistically well, and need no escaping in JSON. Immutable.
 */
public final class ValuePool {
  private static final int PIECES = 64 << 10;
  private static final byte[] LETTERS =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
          .getBytes(StandardCharsets.US_ASCII);

  private final byte[] pool;
  private final int size;

  public ValuePool(int size, long seed) {
    this.size = size;
    this.pool = new byte[PIECES + size];
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < pool.length; i++) {
      pool[i] = LETTERS[random.nextInt(LETTERS.length)];
    }
  }

  public int size() {
    return size;
  }

  /** Picks the offset of a random value. */
  int pick(SplittableRandom random) {
    return random.nextInt(PIECES);
  }

  public void write(int valueAt, ByteBuf out) {
    out.writeBytes(pool, valueAt, size);
  }

  /** Returns a deterministic value for a key. */
  public byte[] of(long key) {
    int at = (int) (key * 31 % PIECES);
    return Arrays.copyOfRange(pool, at, at + size);
  }
}
