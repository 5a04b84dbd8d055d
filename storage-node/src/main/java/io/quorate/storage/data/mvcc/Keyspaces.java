package io.quorate.storage.data.mvcc;

/**
 * Divides the keys of a store into keyspaces, whose history is measured and compacted separately. A
 * tenant's keys, which share their first four bytes, are one keyspace. Tenant 0 holds the group's
 * own records, and has one keyspace for each kind of record, which the next two bytes name.
 *
 * <p>The id of a keyspace is those six bytes as a number, so ids ascend with the keys.
 */
public final class Keyspaces {
  public static final long MAX_ID = (1L << 48) - 1;

  private Keyspaces() {}

  public static long of(byte[] key) {
    return of(key, 0, key.length);
  }

  /** The keyspace of a key that is a part of an array. */
  public static long of(byte[] bytes, int from, int length) {
    long prefix = 0;
    for (int i = 0; i < 6; i++) {
      prefix = (prefix << 8) | (i < length ? bytes[from + i] & 0xFF : 0);
    }
    return (prefix >>> 16) == 0 ? prefix : prefix & ~0xFFFFL;
  }

  /** The last keyspace that has keys below the exclusive end of a range; empty means no end. */
  public static long lastBelow(byte[] end) {
    if (end.length == 0) {
      return MAX_ID;
    }
    long keyspace = of(end);
    // An end with a trailing zero is preceded by a shorter key of the same keyspace.
    boolean isItsFirstKey =
        end.length <= (tenantOf(keyspace) == 0 ? 6 : 4) && end[end.length - 1] != 0;
    return isItsFirstKey ? keyspace - 1 : keyspace;
  }

  /** The keyspace of a tenant; for tenant 0, that of its first kind of record. */
  public static long ofTenant(int tenantId) {
    return Integer.toUnsignedLong(tenantId) << 16;
  }

  /** The keyspace of one kind of the group's own records. */
  public static long ofOwn(int kind) {
    return kind;
  }

  public static int tenantOf(long keyspace) {
    return (int) (keyspace >>> 16);
  }
}
