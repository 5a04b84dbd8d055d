package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Independent operations that are sent in one request. Each succeeds or fails separately.
 *
 * <p>An invalid operation, such as one with an overlong key, is an exception. It fails the whole
 * batch, and nothing is written.
 *
 * <p>Operations are encoded as they are added, so a subset can be retried without encoding it
 * again. Sending does not modify the batch. Not thread-safe.
 */
public final class Batch {
  private static final byte[] OPEN = ascii("{\"operations\":[");
  private static final byte[] CLOSE = ascii("]}");

  /** The maximum size of a put, with a TTL and a lease, excluding its key and value. */
  private static final long MAX_PUT_OVERHEAD = 128;

  private record Encoded(ClientOperation operation, byte[] json) {}

  private final List<Encoded> operations = new ArrayList<>();
  private int jsonBytes;

  /** Returns the number of operations. */
  public int size() {
    return operations.size();
  }

  public boolean isEmpty() {
    return operations.isEmpty();
  }

  /** Returns the size of the request body. */
  public int bytes() {
    return OPEN.length + jsonBytes + Math.max(0, size() - 1) + CLOSE.length;
  }

  public Batch put(byte[] key, byte[] value) {
    return put(key, value, Condition.ALWAYS);
  }

  public Batch put(byte[] key, byte[] value, Condition condition) {
    return put(key, value, PutOptions.DEFAULT.when(condition));
  }

  public Batch put(byte[] key, byte[] value, PutOptions options) {
    return add(ClientOperation.put(key, value, options.lifetime()).when(options.condition()));
  }

  public Batch get(byte[] key) {
    return add(ClientOperation.get(key, false));
  }

  public Batch delete(byte[] key) {
    return delete(key, Condition.ALWAYS);
  }

  public Batch delete(byte[] key, Condition condition) {
    return add(ClientOperation.delete(key).when(condition));
  }

  public Batch increment(byte[] key, long by) {
    return increment(key, by, Condition.ALWAYS);
  }

  /**
   * Adds an increment, whose result has the {@link BatchResult#count}. Its condition can have one
   * revision.
   */
  public Batch increment(byte[] key, long by, Condition condition) {
    return add(ClientOperation.increment(key, by).when(condition));
  }

  public Batch append(byte[] key, byte[] suffix) {
    return append(key, suffix, Condition.ALWAYS);
  }

  /** Adds an append. Its condition can have one revision. */
  public Batch append(byte[] key, byte[] suffix, Condition condition) {
    return add(ClientOperation.append(key, suffix).when(condition));
  }

  public Batch expire(byte[] key, Duration ttl) {
    return expire(key, ttl, Condition.ALWAYS);
  }

  /** Sets a key's TTL, as {@link Kv#expire(byte[], Duration, Condition)} does. */
  public Batch expire(byte[] key, Duration ttl, Condition condition) {
    return add(ClientOperation.expire(key, Lifetime.checkTtl(ttl.toMillis())).when(condition));
  }

  public Batch persist(byte[] key) {
    return persist(key, Condition.ALWAYS);
  }

  /** Removes a key's TTL, as {@link Kv#persist(byte[], Condition)} does. */
  public Batch persist(byte[] key, Condition condition) {
    return add(ClientOperation.expire(key, 0).when(condition));
  }

  /** Whether another put of that key and value would keep the batch within the server's limits. */
  public boolean hasRoomFor(byte[] key, byte[] value) {
    // JSON escapes a byte to at most six. Only if that bound fails is the exact size computed.
    long most = bytes() + MAX_PUT_OVERHEAD + 6L * (key.length + (long) value.length);
    return size() < Limits.MAX_BATCH_OPERATIONS
        && (most <= Limits.MAX_REQUEST_BYTES || isEmpty() || fitsExactly(key, value));
  }

  private boolean fitsExactly(byte[] key, byte[] value) {
    ByteSink probe = new ByteSink(key.length + value.length + 64);
    JsonBytes.writeBounded(probe, key);
    JsonBytes.writeBounded(probe, value);
    return bytes() + MAX_PUT_OVERHEAD + probe.size() <= Limits.MAX_REQUEST_BYTES;
  }

  /** Returns a batch of the operations at these indexes, in the given order. */
  public Batch subset(int[] indexes) {
    Batch part = new Batch();
    for (int index : indexes) {
      part.add(operations.get(index));
    }
    return part;
  }

  List<ClientOperation> operations() {
    return operations.stream().map(Encoded::operation).toList();
  }

  /** Corrects the results of a retry: an earlier attempt may have applied a rejected write. */
  UnaryOperator<List<BatchResult>> afterUnknown() {
    List<ClientOperation> sent = operations();
    return results -> {
      List<BatchResult> corrected = new ArrayList<>(results);
      for (int i = 0; i < results.size(); i++) {
        ErrorCode code = results.get(i).error();
        if (sent.get(i).kind().writes() && code != null && code.precedesDeduplication()) {
          String detail = FailedAttempt.unknown(code.code(), null).detail();
          corrected.set(i, NodeMessages.refused(ErrorCode.OUTCOME_UNKNOWN, detail, 0));
        }
      }
      return List.copyOf(corrected);
    };
  }

  ByteSink body() {
    ByteSink body = new ByteSink(bytes());
    body.write(OPEN);
    for (Encoded operation : operations) {
      if (body.size() > OPEN.length) {
        body.write(',');
      }
      body.write(operation.json());
    }
    body.write(CLOSE);
    return body;
  }

  private Batch add(ClientOperation operation) {
    if (operation.kind().isUpdate() && !OperationMessages.isSupported(operation.condition())) {
      throw new IllegalArgumentException(
          "an increment, append, expire or persist can require only one revision");
    }
    return add(new Encoded(operation, OperationJson.of(operation)));
  }

  private Batch add(Encoded operation) {
    if (size() == Limits.MAX_BATCH_OPERATIONS) {
      throw new IllegalStateException("the batch is full: limit " + Limits.MAX_BATCH_OPERATIONS);
    }
    operations.add(operation);
    jsonBytes += operation.json().length;
    return this;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
