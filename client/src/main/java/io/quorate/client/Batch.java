package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.v1.BatchOperation;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Operations that travel in one request, each of which succeeds or fails by itself.
 *
 * <p>They are encoded as they are added, so that a part of a batch can be sent again without
 * another pass. For one thread at a time; sending leaves it as it is.
 */
public final class Batch {
  private static final byte[] OPEN = ascii("{\"operations\":[");
  private static final byte[] CLOSE = ascii("]}");

  /** What a put takes beside its key and value, with a time to live and a lease. */
  private static final long MAX_PUT_OVERHEAD = 128;

  /**
   * An operation for gateways, and for storage nodes; null where their messages can't express it.
   */
  private record Encoded(byte[] json, @Nullable BatchOperation message) {}

  private final List<Encoded> operations = new ArrayList<>();
  private int jsonBytes;

  /** How many operations it holds. */
  public int size() {
    return operations.size();
  }

  public boolean isEmpty() {
    return operations.isEmpty();
  }

  /** The size of the request's body. */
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
    JsonBytes.write(json, value);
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

  /** Whether another put of that key and value would keep the batch within the server's limits. */
  public boolean hasRoomFor(byte[] key, byte[] value) {
    // The worst that JSON makes of a byte is six; a batch that turns out smaller costs nothing.
    long most = bytes() + MAX_PUT_OVERHEAD + 6L * (key.length + (long) value.length);
    return size() < Limits.MAX_BATCH_OPERATIONS
        && (most <= Limits.MAX_REQUEST_BYTES || isEmpty() || fitsExactly(key, value));
  }

  private boolean fitsExactly(byte[] key, byte[] value) {
    ByteSink probe = new ByteSink(key.length + value.length + 64);
    JsonBytes.write(probe, key);
    JsonBytes.write(probe, value);
    return bytes() + MAX_PUT_OVERHEAD + probe.size() <= Limits.MAX_REQUEST_BYTES;
  }

  /** The operations with these indexes, in that order. */
  public Batch subset(int[] indexes) {
    Batch part = new Batch();
    for (int index : indexes) {
      part.add(operations.get(index));
    }
    return part;
  }

  /** The operations for storage nodes; none where their messages can't express one of them. */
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
