package io.quorate.cli.bulk;

import io.quorate.proto.bytes.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;

/**
 * A set of keys outside the heap: a hash table with linear probing in a memory-mapped temporary
 * file. A slot holds 127 bits of a key's SHA-256, so a collision is not a practical concern. Not
 * thread-safe.
 */
final class SeenKeys {
  private static final int SLOT_BYTES = 16;

  /** A mapping has at most 2 GiB, so the table consists of segments of 16 MiB. */
  private static final int SEGMENT_SLOTS = 1 << 20;

  private final MessageDigest digest = Sha256.digest();
  private final long slots;
  private final ByteBuffer[] segments;

  /** Creates a set to which at most {@code capacity} keys may be added. */
  SeenKeys(long capacity, ScratchFiles scratch) throws IOException {
    slots = capacity + capacity / 2 + 1;
    segments = new ByteBuffer[Math.toIntExact((slots + SEGMENT_SLOTS - 1) / SEGMENT_SLOTS)];
    FileChannel file = scratch.create();
    // Allocate the blocks now: with a sparse file, a full disk would be a fault in a mapped page.
    byte[] zeros = new byte[1 << 16];
    for (long size = 0; size < slots * SLOT_BYTES; size += zeros.length) {
      scratch.append(file, zeros, zeros.length);
    }
    for (int i = 0; i < segments.length; i++) {
      long first = (long) i * SEGMENT_SLOTS;
      long count = Math.min(SEGMENT_SLOTS, slots - first);
      segments[i] =
          file.map(FileChannel.MapMode.READ_WRITE, first * SLOT_BYTES, count * SLOT_BYTES);
    }
  }

  /** Adds a key, and returns whether it is new. */
  boolean add(byte[] key) {
    ByteBuffer hash = ByteBuffer.wrap(digest.digest(key));
    long high = hash.getLong() | 1; // Zero marks a free slot.
    long low = hash.getLong();
    for (long slot = Math.floorMod(hash.getLong(), slots); ; slot = (slot + 1) % slots) {
      ByteBuffer segment = segments[(int) (slot / SEGMENT_SLOTS)];
      int at = (int) (slot % SEGMENT_SLOTS) * SLOT_BYTES;
      if (segment.getLong(at) == 0) {
        segment.putLong(at, high).putLong(at + Long.BYTES, low);
        return true;
      }
      if (segment.getLong(at) == high && segment.getLong(at + Long.BYTES) == low) {
        return false;
      }
    }
  }
}
