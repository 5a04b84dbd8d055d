package io.quorate.storage.data.mvcc;

/**
 * A live key and the components of its {@link Version}, as slices of a store's buffers. The store
 * fills one instance again for each key, so a receiver must neither keep nor change it.
 */
public final class RowView {
  /** The key is the first {@link #keyLength} bytes. */
  public byte[] key = new byte[0];

  public int keyLength;

  public long modRevision;
  public long createRevision;
  public long version;
  public long expiresAtMs;
  public long leaseId;
  public long originRevision;

  /** The time of the {@link Stamp}; 0 for none. */
  public long timeMs;

  public int authorId;

  public byte[] value = new byte[0];
  public int valueOffset;
  public int valueLength;

  /** Shows a decoded version, without a copy of its arrays. */
  public RowView set(byte[] wholeKey, Version decoded) {
    key = wholeKey;
    keyLength = wholeKey.length;
    modRevision = decoded.modRevision();
    createRevision = decoded.createRevision();
    version = decoded.version();
    expiresAtMs = decoded.expiresAtMs();
    leaseId = decoded.leaseId();
    originRevision = decoded.originRevision();
    timeMs = decoded.stamp().timeMs();
    authorId = decoded.stamp().authorId();
    setValue(decoded.value(), 0, decoded.value().length);
    return this;
  }

  public void setValue(byte[] bytes, int offset, int length) {
    value = bytes;
    valueOffset = offset;
    valueLength = length;
  }
}
