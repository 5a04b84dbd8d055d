package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys as one run of the function of {@link Kv#transact} sees them. Writes are buffered until
 * the function returns. Reads see them, as records whose revisions and version are 0.
 *
 * <p>A run can read 128 keys and ranges, and can write 128 keys. Its ranges together can have
 * 25,000 keys, and 8 MiB of keys and values. A get within a range that was read before does not
 * count. A call beyond a limit throws {@link QuorateException}. Not thread-safe, and valid only
 * until the function returns.
 */
public final class TransactionContext {
  /**
   * A buffered write.
   *
   * @param value null for a delete
   */
  private record Write(byte @Nullable [] value, Lifetime lifetime) {
    Optional<KeyValue> record(byte[] key) {
      return value == null ? Optional.empty() : Optional.of(new KeyValue(key, value, 0, 0, 0));
    }
  }

  private final Kv kv;
  private final ReadSet reads;
  private final Map<byte[], Write> writes = new TreeMap<>(Arrays::compareUnsigned);
  private boolean isOver;

  TransactionContext(Kv kv) {
    this.kv = kv;
    this.reads = new ReadSet(kv);
  }

  public Optional<KeyValue> get(String key) {
    return get(key.getBytes(UTF_8));
  }

  /** Reads a key. The commit conflicts if the key is written or deleted meanwhile. */
  public Optional<KeyValue> get(byte[] key) {
    requireRunning();
    Write write = writes.get(Keys.check(key));
    return (write == null ? reads.get(key) : write.record(key)).map(TransactionContext::copy);
  }

  /** Reads all keys with the prefix, as {@link #range(KeyRange, int)} does. */
  public List<KeyValue> range(String prefix) {
    return range(prefix, Integer.MAX_VALUE);
  }

  public List<KeyValue> range(String prefix, int limit) {
    return range(KeyRange.ofPrefix(prefix.getBytes(UTF_8)), limit);
  }

  /**
   * Reads the first keys of a range, in order. The commit conflicts if a key is written, added or
   * deleted meanwhile in the part of the range that was read.
   *
   * @param limit at least 1
   */
  public List<KeyValue> range(KeyRange keys, int limit) {
    requireRunning();
    if (limit < 1) {
      throw new IllegalArgumentException("the limit must be at least 1, not " + limit);
    }
    // Each buffered delete may hide a row, which a further one must replace.
    long deletes =
        writes.entrySet().stream()
            .filter(write -> write.getValue().value() == null && keys.contains(write.getKey()))
            .count();
    ReadSet.Range read = reads.range(keys, limit + deletes);
    Map<byte[], Optional<KeyValue>> rows = new TreeMap<>(Arrays::compareUnsigned);
    read.rows().forEach(row -> rows.put(row.key(), Optional.of(row)));
    writes.forEach((key, write) -> {
      if (read.keys().contains(key)) {
        rows.put(key, write.record(key));
      }
    });
    return rows.values().stream()
        .flatMap(Optional::stream)
        .limit(limit)
        .map(TransactionContext::copy)
        .toList();
  }

  public void put(String key, byte[] value) {
    put(key.getBytes(UTF_8), value);
  }

  public void put(byte[] key, byte[] value) {
    put(key, value, Lifetime.FOREVER);
  }

  public void put(String key, byte[] value, Lifetime lifetime) {
    put(key.getBytes(UTF_8), value, lifetime);
  }

  /** Writes a key at the commit, with a TTL or lease. */
  public void put(byte[] key, byte[] value, Lifetime lifetime) {
    Keys.checkValue(value.length);
    buffer(key, new Write(value.clone(), lifetime));
  }

  public void delete(String key) {
    delete(key.getBytes(UTF_8));
  }

  /** Deletes a key at the commit, if it exists. */
  public void delete(byte[] key) {
    buffer(key, new Write(null, Lifetime.FOREVER));
  }

  private void buffer(byte[] key, Write write) {
    requireRunning();
    if (writes.size() == Limits.MAX_TXN_OPERATIONS && !writes.containsKey(key)) {
      throw ErrorCode.TOO_MANY_OPERATIONS.error(
          "a transaction can write at most %s keys".formatted(Limits.MAX_TXN_OPERATIONS));
    }
    writes.put(Keys.check(key).clone(), write);
  }

  /** Ends the run and applies its writes; false if a read is no longer current. */
  boolean commit() {
    if (writes.isEmpty()) {
      return validate();
    }
    isOver = true;
    Operations operations = reads.ifUnchanged();
    writes.forEach((key, write) -> {
      byte[] value = write.value();
      if (value == null) {
        operations.delete(key);
      } else {
        operations.put(key, value, write.lifetime());
      }
    });
    return kv.commitUnlessChanged(operations.build());
  }

  /** Ends the run without its writes; returns whether its reads show one instant. */
  boolean validate() {
    isOver = true;
    return !reads.needsValidation() || kv.commit(reads.ifUnchanged().build()).succeeded();
  }

  private void requireRunning() {
    if (isOver) {
      throw new IllegalStateException("the transaction's function has already returned");
    }
  }

  /** The caller owns the arrays that it gets, and the commit still needs the original ones. */
  private static KeyValue copy(KeyValue row) {
    return new KeyValue(
        row.key().clone(),
        row.requireValue().clone(),
        row.modRevision(),
        row.createRevision(),
        row.version(),
        row.end(),
        row.modified());
  }
}
