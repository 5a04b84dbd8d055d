package io.quorate.client;

import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value and metadata. The caller owns the arrays: the client keeps no reference.
 *
 * @param value null for a keys-only read
 * @param modRevision the revision of the key's last write, which is its ETag
 * @param version the number of writes since the key was created, starting at 1
 * @param end the key's remaining TTL at the time of the response, and its lease
 * @param modified the time and the author of the key's last write; null if an earlier release wrote
 *     it, or a transaction has read it
 */
public record KeyValue(
    byte[] key,
    byte @Nullable [] value,
    long modRevision,
    long createRevision,
    long version,
    Entry.End end,
    @Nullable Modification modified) {
  /** Creates a record without a time and an author. */
  public KeyValue(
      byte[] key,
      byte @Nullable [] value,
      long modRevision,
      long createRevision,
      long version,
      Entry.End end) {
    this(key, value, modRevision, createRevision, version, end, null);
  }

  /** Creates a record without a TTL or lease. */
  public KeyValue(
      byte[] key, byte @Nullable [] value, long modRevision, long createRevision, long version) {
    this(key, value, modRevision, createRevision, version, Entry.End.NEVER);
  }

  /** Returns the time of the key's last write, if it is known. */
  public Optional<Instant> modifiedAt() {
    return Modifications.time(modified);
  }

  /** Returns the author of the key's last write, if it is known. */
  public Optional<Author> modifiedBy() {
    return Modifications.author(modified);
  }

  /** Returns the key as text; invalid UTF-8 becomes U+FFFD. */
  public String keyText() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** Returns the value as text; invalid UTF-8 becomes U+FFFD. Throws after a keys-only read. */
  public String valueText() {
    return new String(requireValue(), StandardCharsets.UTF_8);
  }

  /** Returns the value. Throws after a keys-only read. */
  public byte[] requireValue() {
    if (value == null) {
      throw new IllegalStateException("no value: the key was read with keysOnly");
    }
    return value;
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
