package io.quorate.proto.op;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The rows of an {@link Operation.Ingest}: distinct keys in ascending order of their unsigned
 * bytes, each with a value and an optional TTL. The rows stay encoded in one array, so that a block
 * costs no objects for each key while it is queued and replicated. Immutable.
 *
 * <pre>
 * block = length:varint row{1..}              (length counts the bytes of the rows)
 * row   = key:bytes value:bytes ttlMs:varint [modified]  (0 for no TTL)
 * modified = 0 | timeMs:varint (0 | 1 author | 2 (the last author in this block))
 * </pre>
 *
 * Only the rows of a copy, which its {@link WriteContext} announces, say when and by whom they were
 * modified. They may be kept versions, whose keys are longer.
 *
 * <p>A block takes one revision, and a watch delivers a revision in one message. That is why a
 * block has at most {@link Limits#MAX_BLOCK_KEYS} keys and {@link Limits#MAX_BLOCK_BYTES} bytes.
 */
public final class SortedBlock {
  /** The most that the two lengths and the TTL of a row take. */
  private static final int ROW_OVERHEAD_BYTES = 2 + 3 + 9;

  /** Only a block of one row grows beyond this, which is the most that earlier releases accept. */
  private static final int FULL_BYTES = Limits.MAX_EARLIER_VALUE_BYTES + 2 * Limits.MAX_KEY_BYTES;

  private static final int NO_AUTHOR = 0;
  private static final int NEW_AUTHOR = 1;
  private static final int SAME_AUTHOR = 2;

  private final byte[] rows;
  private final boolean isCopy;
  private final int keys;
  private final int dataBytes;
  private final boolean hasValidTtls;

  private SortedBlock(byte[] rows, boolean isCopy, int keys, int dataBytes, boolean hasValidTtls) {
    this.isCopy = isCopy;
    this.rows = rows;
    this.keys = keys;
    this.dataBytes = dataBytes;
    this.hasValidTtls = hasValidTtls;
  }

  /** The number of rows, at least 1. */
  public int keys() {
    return keys;
  }

  /** The bytes of all keys and values, as quotas count them. */
  public int dataBytes() {
    return dataBytes;
  }

  /** The size of the encoded rows. */
  public int encodedBytes() {
    return rows.length;
  }

  /** Whether each TTL is absent or within the limits. */
  public boolean hasValidTtls() {
    return hasValidTtls;
  }

  /** A cursor that is positioned before the first row. */
  public Cursor cursor() {
    return new Cursor(rows, isCopy);
  }

  ByteWriter write(ByteWriter out) {
    return out.bytes(rows);
  }

  /** Reads and validates a block; anything else is a {@link MalformedException}. */
  static SortedBlock read(ByteReader in, boolean isCopy) {
    byte[] rows =
        in.bytes("block", Limits.MAX_BLOCK_BYTES + (isCopy ? Limits.MAX_KEPT_KEY_BYTES : 0));
    Cursor row = new Cursor(rows, isCopy);
    int keys = 0;
    int dataBytes = 0;
    boolean hasValidTtls = true;
    // The first key is compared with the empty key, so no key can be empty.
    int previousStart = 0;
    int previousEnd = 0;
    while (row.next()) {
      int end = row.keyOffset + row.keyLength;
      if (Arrays.compareUnsigned(rows, previousStart, previousEnd, rows, row.keyOffset, end) >= 0) {
        throw new MalformedException("key " + keys + " of a block is empty or out of order");
      }
      previousStart = row.keyOffset;
      previousEnd = end;
      keys++;
      dataBytes += row.keyLength + row.valueLength;
      hasValidTtls &= isValid(row.ttlMs);
    }
    if (keys == 0 || keys > Limits.MAX_BLOCK_KEYS) {
      throw new MalformedException("a block of " + keys + " keys");
    }
    return new SortedBlock(rows, isCopy, keys, dataBytes, hasValidTtls);
  }

  private static int maxKeyBytes(boolean isCopy) {
    return isCopy ? Limits.MAX_KEPT_KEY_BYTES : Limits.MAX_KEY_BYTES;
  }

  private static boolean isValid(long ttlMs) {
    return ttlMs == 0 || Lifetime.isValidTtl(ttlMs);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SortedBlock block && Arrays.equals(rows, block.rows);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(rows);
  }

  @Override
  public String toString() {
    return "SortedBlock[keys=" + keys + ", dataBytes=" + dataBytes + "]";
  }

  /** Iterates over the rows without copying them. Not thread-safe. */
  public static final class Cursor {
    private final byte[] rows;
    private final boolean isCopy;
    private final ByteReader in;
    private int keyOffset;
    private int keyLength;
    private int valueOffset;
    private int valueLength;
    private long ttlMs;
    private long modifiedMs;
    private @Nullable Author author;
    private @Nullable Author lastAuthor;

    private Cursor(byte[] rows, boolean isCopy) {
      this.isCopy = isCopy;
      this.rows = rows;
      this.in = new ByteReader(rows);
    }

    /** Moves to the next row; returns false after the last one. */
    public boolean next() {
      if (in.remaining() == 0) {
        return false;
      }
      keyLength = in.boundedVarint("length of key", maxKeyBytes(isCopy));
      keyOffset = in.skip(keyLength);
      valueLength = in.boundedVarint("length of value", Limits.MAX_VALUE_BYTES);
      valueOffset = in.skip(valueLength);
      ttlMs = in.varint();
      modifiedMs = isCopy ? in.varint() : 0;
      int named = modifiedMs == 0 ? NO_AUTHOR : in.boundedVarint("kind of author", SAME_AUTHOR);
      if (named == NEW_AUTHOR) {
        lastAuthor = Author.read(in);
      }
      author = named == NO_AUTHOR ? null : lastAuthor;
      return true;
    }

    /** When and by whom the row of a copy was last changed; null if that is not known. */
    public @Nullable Modification modified() {
      return modifiedMs == 0 ? null : new Modification(modifiedMs, author);
    }

    /** A copy of the key. */
    public byte[] key() {
      return keyAfter(0);
    }

    /** A copy of the key that leaves room for a prefix at its start. */
    public byte[] keyAfter(int prefixBytes) {
      byte[] key = new byte[prefixBytes + keyLength];
      System.arraycopy(rows, keyOffset, key, prefixBytes, keyLength);
      return key;
    }

    /** A copy of the value. */
    public byte[] value() {
      return Arrays.copyOfRange(rows, valueOffset, valueOffset + valueLength);
    }

    public int valueLength() {
      return valueLength;
    }

    /** The TTL, counted from the group's time when the block is applied; 0 for none. */
    public long ttlMs() {
      return ttlMs;
    }
  }

  /** Collects rows in ascending key order. It can be used again after {@link #build}. */
  public static final class Builder {
    private final ByteWriter out;
    private final boolean isCopy;
    private @Nullable Author lastAuthor;
    private int keys;
    private int dataBytes;
    private boolean hasValidTtls = true;
    private int lastKeyStart;
    private int lastKeyEnd;

    /**
     * @param expectedBytes the initial size of the buffer, which grows as needed
     */
    public Builder(int expectedBytes) {
      this(expectedBytes, false);
    }

    /** Creates a builder whose blocks may be copies, as {@link WriteContext#isCopy} says. */
    public Builder(int expectedBytes, boolean isCopy) {
      this.out = new ByteWriter(expectedBytes);
      this.isCopy = isCopy;
    }

    public int keys() {
      return keys;
    }

    public int dataBytes() {
      return dataBytes;
    }

    /** Whether a row fits. Any valid key and value fit into an empty block. */
    public boolean hasRoomFor(int keyLength, int valueLength) {
      return keys == 0
          || (keys < Limits.MAX_BLOCK_KEYS
              && ROW_OVERHEAD_BYTES + keyLength + valueLength <= FULL_BYTES - out.size());
    }

    /** Whether a key sorts after all keys that were added, and is not empty. */
    public boolean isNext(byte[] key, int offset, int length) {
      return Arrays.compareUnsigned(
              out.array(), lastKeyStart, lastKeyEnd, key, offset, offset + length)
          < 0;
    }

    /** As {@link #add(byte[], int, int, byte[], int, int, long)}, with whole arrays. */
    public Builder add(byte[] key, byte[] value, long ttlMs) {
      return add(key, 0, key.length, value, 0, value.length, ttlMs);
    }

    /** Adds a row. Only a copy stores when and by whom it was modified. */
    public Builder add(byte[] key, byte[] value, long ttlMs, @Nullable Modification modified) {
      append(key, 0, key.length, value, 0, value.length, ttlMs);
      return endRow(modified);
    }

    private Builder endRow(@Nullable Modification modified) {
      if (!isCopy) {
        return this;
      }
      if (modified == null) {
        out.varint(0);
        return this;
      }
      Author author = modified.author();
      out.varint(modified.timeMs());
      if (author == null || author.equals(lastAuthor)) {
        out.u8(author == null ? NO_AUTHOR : SAME_AUTHOR);
      } else {
        author.write(out.u8(NEW_AUTHOR));
        lastAuthor = author;
      }
      return this;
    }

    /**
     * Copies a row into the block.
     *
     * @param ttlMs 0 for no TTL
     * @throws IllegalArgumentException if the row exceeds a limit, or its key is not the next
     */
    public Builder add(
        byte[] key,
        int keyOffset,
        int keyLength,
        byte[] value,
        int valueOffset,
        int valueLength,
        long ttlMs) {
      append(key, keyOffset, keyLength, value, valueOffset, valueLength, ttlMs);
      return endRow(null);
    }

    private void append(
        byte[] key,
        int keyOffset,
        int keyLength,
        byte[] value,
        int valueOffset,
        int valueLength,
        long ttlMs) {
      if (keyLength > maxKeyBytes(isCopy)
          || valueLength > Limits.MAX_VALUE_BYTES
          || ttlMs < 0
          || !hasRoomFor(keyLength, valueLength)) {
        throw new IllegalArgumentException("row " + keys + " exceeds the limits of a block");
      }
      if (!isNext(key, keyOffset, keyLength)) {
        throw new IllegalArgumentException("key " + keys + " of a block is empty or out of order");
      }
      lastKeyStart = out.varint(keyLength).size();
      lastKeyEnd = out.raw(key, keyOffset, keyLength).size();
      out.varint(valueLength).raw(value, valueOffset, valueLength).varint(ttlMs);
      keys++;
      dataBytes += keyLength + valueLength;
      hasValidTtls &= isValid(ttlMs);
    }

    /** Returns the block, which needs at least one row, and empties the builder. */
    public SortedBlock build() {
      if (keys == 0) {
        throw new IllegalStateException("a block needs a row");
      }
      SortedBlock block = new SortedBlock(out.toByteArray(), isCopy, keys, dataBytes, hasValidTtls);
      out.clear();
      lastAuthor = null;
      keys = 0;
      dataBytes = 0;
      hasValidTtls = true;
      lastKeyStart = 0;
      lastKeyEnd = 0;
      return block;
    }
  }
}
