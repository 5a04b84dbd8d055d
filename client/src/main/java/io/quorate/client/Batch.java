package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Independent operations that are sent in one request. Each succeeds or fails separately.
 *
 * <p>An invalid operation, such as one with an overlong key, is an exception. A gateway rejects the
 * whole batch and writes nothing. With direct access, the other operations can be applied.
 *
 * <p>Operations are encoded as they are added, so a subset can be retried without encoding it
 * again. Sending does not modify the batch. Not thread-safe.
 */
public final class Batch {
  private static final byte[] OPEN = ascii("{\"operations\":[");
  private static final byte[] CLOSE = ascii("]}");

  /** The maximum size of a put, with a TTL and a lease, excluding its key and value. */
  private static final long MAX_PUT_OVERHEAD = 128;

  /** An operation as JSON for gateways, and as protobuf for storage nodes (null if unsupported). */
  private record Encoded(byte[] json, @Nullable BatchOperation message) {}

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
    ByteSink json = start("put", key);
    json.write(ascii(",\"value\":"));
    JsonBytes.writeBounded(json, value);
    PutRequest.Builder put = NodeMessages.put(key, value, options, "");
    return add(
        json,
        options.condition(),
        Operations.members(options.lifetime()),
        put == null ? null : BatchOperation.newBuilder().setPut(put));
  }

  public Batch get(byte[] key) {
    GetRequest.Builder get = GetRequest.newBuilder().setKey(ByteString.copyFrom(key));
    return add(start("get", key), Condition.ALWAYS, "", BatchOperation.newBuilder().setGet(get));
  }

  public Batch delete(byte[] key) {
    return delete(key, Condition.ALWAYS);
  }

  public Batch delete(byte[] key, Condition condition) {
    DeleteRequest.Builder delete = NodeMessages.delete(key, condition, "");
    return add(
        start("delete", key),
        condition,
        "",
        delete == null ? null : BatchOperation.newBuilder().setDelete(delete));
  }

  public Batch increment(byte[] key, long by) {
    return increment(key, by, Condition.ALWAYS);
  }

  /**
   * Adds an increment, whose result has the {@link BatchResult#count}. Its condition can have one
   * revision.
   */
  public Batch increment(byte[] key, long by, Condition condition) {
    BatchOperation.Builder message = BatchOperation.newBuilder();
    message
        .getIncrementBuilder()
        .setKey(ByteString.copyFrom(key))
        .setBy(by)
        .setCondition(ofOneRevision(condition));
    return add(start("increment", key), condition, ",\"by\":" + by, message);
  }

  public Batch append(byte[] key, byte[] suffix) {
    return append(key, suffix, Condition.ALWAYS);
  }

  /** Adds an append. Its condition can have one revision. */
  public Batch append(byte[] key, byte[] suffix, Condition condition) {
    BatchOperation.Builder message = BatchOperation.newBuilder();
    message
        .getAppendBuilder()
        .setKey(ByteString.copyFrom(key))
        .setValue(ByteString.copyFrom(suffix))
        .setCondition(ofOneRevision(condition));
    ByteSink json = start("append", key);
    json.write(ascii(",\"value\":"));
    JsonBytes.writeBounded(json, suffix);
    return add(json, condition, "", message);
  }

  public Batch expire(byte[] key, Duration ttl) {
    return expire(key, ttl, Condition.ALWAYS);
  }

  /** Sets a key's TTL, as {@link Kv#expire(byte[], Duration, Condition)} does. */
  public Batch expire(byte[] key, Duration ttl, Condition condition) {
    return changeTtl("expire", key, Lifetime.checkTtl(ttl.toMillis()), condition);
  }

  public Batch persist(byte[] key) {
    return persist(key, Condition.ALWAYS);
  }

  /** Removes a key's TTL, as {@link Kv#persist(byte[], Condition)} does. */
  public Batch persist(byte[] key, Condition condition) {
    return changeTtl("persist", key, 0, condition);
  }

  private Batch changeTtl(String name, byte[] key, long ttlMs, Condition condition) {
    return add(
        start(name, key),
        condition,
        Operations.members(Lifetime.ofTtl(ttlMs)),
        BatchOperation.newBuilder()
            .setExpire(NodeMessages.expire(key, ttlMs).setCondition(ofOneRevision(condition))));
  }

  private static io.quorate.v1.Condition.Builder ofOneRevision(Condition condition) {
    if (!NodeMessages.isSupported(condition)) {
      throw new IllegalArgumentException(
          "an increment, append, expire or persist can require only one revision");
    }
    return NodeMessages.condition(condition);
  }

  /** Whether it has increments, appends or changes of TTLs, which must never be applied twice. */
  boolean hasUpdates() {
    return operations.stream()
        .map(Encoded::message)
        .anyMatch(
            message ->
                message != null
                    && (message.hasIncrement() || message.hasAppend() || message.hasExpire()));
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
    JsonBytes.write(probe, key);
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

  /** The operations as protobuf; empty if storage nodes do not support one of them. */
  List<BatchOperation> messages() {
    List<BatchOperation> messages = new ArrayList<>();
    for (Encoded operation : operations) {
      if (operation.message() == null) {
        return List.of();
      }
      messages.add(operation.message());
    }
    return messages;
  }

  /** Corrects the results of a retry: an earlier attempt may have applied a rejected write. */
  UnaryOperator<List<BatchResult>> afterUnknown() {
    List<Encoded> sent = List.copyOf(operations);
    return results -> {
      List<BatchResult> corrected = new ArrayList<>(results);
      for (int i = 0; i < results.size(); i++) {
        BatchOperation message = sent.get(i).message();
        boolean isWrite = message == null || !message.hasGet();
        ErrorCode code = results.get(i).error();
        if (isWrite && code != null && code.precedesDeduplication()) {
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

  private static ByteSink start(String name, byte[] key) {
    ByteSink json = new ByteSink(256);
    json.write(ascii("{\"" + name + "\":{\"key\":"));
    JsonBytes.write(json, key);
    return json;
  }

  private Batch add(
      ByteSink json,
      Condition condition,
      String members,
      BatchOperation.@Nullable Builder message) {
    if (condition instanceof Condition.Absent) {
      json.write(ascii(",\"if_absent\":true"));
    } else if (condition instanceof Condition.Revisions wanted) {
      json.write(ascii(",\"if_match\":" + Arrays.toString(wanted.revisions())));
    } else if (condition instanceof Condition.Exists) {
      throw new IllegalArgumentException("a batch does not support the condition \"exists\"");
    }
    json.write(ascii(members + "}}"));
    return add(new Encoded(json.toByteArray(), message == null ? null : message.build()));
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
