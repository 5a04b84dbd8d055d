package io.quorate.storage.data.mvcc.mapdb;

/**
 * A blocked Bloom filter over {@link IndexBlocks}: all bits of a key are in one block, so a test
 * reads and verifies one cache line.
 */
final class BloomFilter {
  private static final int BITS_PER_KEY = 10;
  private static final int PROBES = 6;
  private static final int BLOCK_BITS = IndexBlocks.INTS * Integer.SIZE;
  private static final long MIX = 0x9E37_79B9_7F4A_7C15L;

  private BloomFilter() {}

  static int bytesFor(int keys) {
    return (keys * BITS_PER_KEY / BLOCK_BITS + 1) * IndexBlocks.BYTES;
  }

  /** The offset of a key's block in a filter of so many bytes. */
  static int blockOf(int hash, int filterBytes) {
    long blocks = filterBytes / IndexBlocks.BYTES;
    return (int) ((Integer.toUnsignedLong(hash) * blocks) >>> 32) * IndexBlocks.BYTES;
  }

  static void add(byte[] bytes, int blockAt, int hash) {
    long state = hash;
    for (int i = 0; i < PROBES; i++) {
      state = state * MIX + 1;
      int bit = bitOf(state);
      bytes[blockAt + (bit >>> 3)] |= (byte) (1 << (bit & 7));
    }
  }

  static boolean mayContain(byte[] block, int hash) {
    long state = hash;
    for (int i = 0; i < PROBES; i++) {
      state = state * MIX + 1;
      int bit = bitOf(state);
      if ((block[bit >>> 3] & (1 << (bit & 7))) == 0) {
        return false;
      }
    }
    return true;
  }

  private static int bitOf(long state) {
    return (int) (((state >>> 32) * BLOCK_BITS) >>> 32);
  }
}
