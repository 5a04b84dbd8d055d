package io.quorate.cli.etcd.migrate;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnRequest;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;

/**
 * What stops the writes of the old etcd. It is saved in the state file before it is raised, and
 * both raising and lifting it can be repeated.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = AlarmFence.class, name = "alarm"),
  @JsonSubTypes.Type(value = RoleFence.class, name = "roles")
})
sealed interface Fence permits AlarmFence, RoleFence {

  /** etcd accepts a write that the fence should stop. */
  final class Breach extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Breach(String how) {
      super("the fence does not hold: " + how);
    }
  }

  void raise(Source source);

  /** Throws a {@link Breach} unless etcd rejects a put, a deletion and a transaction. */
  void verify(Source source, Prefix prefix);

  void lift(Source source);

  /** Says what is fenced, as the end of a sentence. */
  String describe();

  /**
   * Sends writes that change nothing even if they are accepted, and requires an error for each.
   *
   * @param keys further keys that no transaction may write
   */
  static void probe(
      BiConsumer<String, Message> send, Prefix prefix, List<ByteString> keys, String rejection) {
    ByteString absent =
        prefix.bytes().concat(ByteString.copyFromUtf8("probe-" + UUID.randomUUID()));
    PutRequest put = PutRequest.newBuilder().setKey(absent).setIgnoreValue(true).build();
    requireRejected(send, "KV/Put", put, rejection);
    requireRejected(
        send, "KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(absent).build(), rejection);
    requireRejected(send, "KV/Txn", untakenPut(absent), rejection);
    keys.forEach(key -> requireRejected(send, "KV/Txn", untakenPut(key), rejection));
  }

  private static TxnRequest untakenPut(ByteString key) {
    return TxnRequest.newBuilder()
        .addFailure(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key)))
        .build();
  }

  private static void requireRejected(
      BiConsumer<String, Message> send, String method, Message request, String rejection) {
    try {
      send.accept(method, request);
    } catch (SourceException e) {
      if (e.says(rejection)) {
        return;
      } else if (!e.says("key not found")) {
        throw e;
      }
    }
    throw new Breach("etcd accepts " + method);
  }
}
