package io.quorate.cli.etcd.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.cli.CliException;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.Operations;
import io.quorate.client.ScanRequest;
import io.quorate.client.Transaction;
import io.quorate.client.TransactionResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The tenant's keys, as one migration writes them in batches.
 *
 * <p>Each batch is a transaction that also rewrites the key {@link #MARKER}, if that is unchanged
 * since the previous batch. So only one command can write, and a late request of a killed one has
 * no effect. A change without the marker is that of another writer. Not thread-safe.
 */
final class Target implements AutoCloseable {
  static final ByteString MARKER = ByteString.copyFromUtf8("quorate-etcd-migration");

  /** The limits of a batch. Its values travel as base64, and the marker takes one operation. */
  static final int BATCH_KEYS = Limits.MAX_TXN_OPERATIONS - 1;

  static final int BATCH_BYTES = 1 << 20;

  private static final Duration WATCH_PATIENCE = Duration.ofSeconds(30);

  /** Another client has changed a key of the tenant. */
  static final class ForeignWrite extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ForeignWrite(byte[] key) {
      super(Prefix.show(ByteString.copyFrom(key)));
    }
  }

  /** A put, or with a null value a deletion. */
  private record Write(@Nullable ByteString value, long lease) {}

  private final Kv kv;
  private final byte[] marker = MARKER.toByteArray();
  private final byte[] migrationId;
  private final Map<ByteString, Write> batch = new LinkedHashMap<>();
  private int batchBytes;

  /** The revision of this command's last write; 0 before the marker exists. */
  private long written;

  private @Nullable Watch writers;
  private long watched;

  Target(Kv kv, String migrationId) {
    this.kv = kv;
    this.migrationId = migrationId.getBytes(UTF_8);
  }

  static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /** Whether the tenant has this migration's marker. */
  boolean isMarked() {
    return kv.get(marker).filter(this::isOwn).isPresent();
  }

  private boolean isOwn(KeyValue found) {
    return Arrays.equals(found.value(), migrationId);
  }

  /**
   * Becomes the tenant's only writer, and creates the marker if there is none.
   *
   * @throws ForeignWrite if a key is newer than the marker, unless that is allowed
   */
  void claim(boolean allowsForeignWrites) {
    KeyValue newest = null;
    for (Iterator<KeyValue> all = kv.scan(ScanRequest.all().withKeysOnly(true)); all.hasNext(); ) {
      KeyValue row = all.next();
      if (Arrays.equals(row.key(), marker)) {
        written = row.modRevision();
      } else if (newest == null || row.modRevision() > newest.modRevision()) {
        newest = row;
      }
    }
    if (newest != null && newest.modRevision() > written && !allowsForeignWrites) {
      throw new ForeignWrite(newest.key());
    }
    if (written != 0 && !isMarked()) {
      throw overtaken();
    }
    commit();
  }

  /** From now on, writes fail after another client has changed a key. */
  void watchWriters() {
    if (writers == null) {
      writers = kv.watch(WatchRequest.all());
    }
  }

  /** Writes the batch, and checks that nobody else has written before it. */
  void requireNoForeignWrite() {
    commit();
    while (writers != null && watched < written) {
      check(
          writers
              .next(WATCH_PATIENCE)
              .orElseThrow(() -> ErrorCode.UNAVAILABLE.error("the tenant's watch has stalled")));
    }
  }

  private void check(WatchEvent event) {
    if (event.changes().stream().noneMatch(change -> Arrays.equals(change.key(), marker))) {
      throw new ForeignWrite(event.changes().get(0).key());
    }
    watched = event.revision();
  }

  void put(ByteString key, ByteString value, long lease) {
    add(key, new Write(value, lease), key.size() + value.size());
  }

  void delete(ByteString key) {
    add(key, new Write(null, 0), key.size());
  }

  private void add(ByteString key, Write write, int bytes) {
    if (!batch.isEmpty() && (batch.size() == BATCH_KEYS || batchBytes + bytes > BATCH_BYTES)) {
      flush();
    }
    batch.put(key, write);
    batchBytes += bytes;
  }

  /** Writes the batch, and reads what the watch has received. */
  void flush() {
    if (!batch.isEmpty()) {
      commit();
    }
    while (writers != null) {
      Optional<WatchEvent> event = writers.next(Duration.ZERO);
      if (event.isEmpty()) {
        break;
      }
      check(event.get());
    }
  }

  private void commit() {
    Operations operations =
        (written == 0
                ? Transaction.when().absent(marker)
                : Transaction.when().modRevision(marker, Relation.EQUAL, written))
            .then()
            .put(marker, migrationId);
    batch.forEach((key, write) -> {
      ByteString value = write.value();
      var _ =
          value == null
              ? operations.delete(key.toByteArray())
              : operations.put(
                  key.toByteArray(), value.toByteArray(), new Lifetime(0, write.lease()));
    });
    TransactionResult result = kv.commit(operations.build());
    if (!result.succeeded()) {
      throw overtaken();
    }
    written = result.wrote(0).modRevision();
    batch.clear();
    batchBytes = 0;
  }

  private static CliException overtaken() {
    return CliException.conflict(
        "another command is migrating into this tenant, or someone has changed its key "
            + MARKER.toStringUtf8());
  }

  /** The keys from {@code start} to before {@code end}; an empty end is none. */
  Iterator<KeyValue> scan(ByteString start, ByteString end) {
    flush();
    return kv.scan(ScanRequest.range(start.toByteArray(), end.toByteArray()));
  }

  /** Deletes the marker, if it is this migration's. */
  void release() {
    close();
    var _ = kv.commit(Transaction.when().value(marker, migrationId).then().delete(marker).build());
  }

  @Override
  public void close() {
    if (writers != null) {
      writers.close();
      writers = null;
    }
  }
}
