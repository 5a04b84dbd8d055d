package io.quorate.gateway.etcd.rpc;

import com.google.protobuf.Message;
import io.quorate.proto.op.Limits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import org.jspecify.annotations.Nullable;

/**
 * The framing of one call's messages. Vert.x's gRPC server is not used, because it can neither
 * charge a message's bytes while they arrive nor send a message in parts. On its event loop only.
 */
interface Wire {
  /** The largest request, as in etcd. */
  int MAX_REQUEST_BYTES = Limits.MAX_VALUE_BYTES;

  /** Adds bytes that have arrived. */
  void append(Buffer bytes);

  /** The bytes that have arrived and are not part of a message that was taken. */
  int pendingBytes();

  /** The size of the last message that was taken, if it was compressed; else 0. */
  default int inflatedBytes() {
    return 0;
  }

  /**
   * Takes the next message.
   *
   * @param hasEnded whether no more bytes will arrive
   * @return null if no message is complete
   * @throws EtcdException if the message is malformed or too large
   */
  <Q extends Message> @Nullable Q next(Q prototype, boolean hasEnded);

  /** Sets the headers of a response that has messages. */
  void begin(HttpServerResponse response);

  Buffer encode(Message message);

  /** Encodes a message from the parts of its protobuf form. */
  Buffer encode(Message head, Buffer rest);

  /** Ends a successful response with these bytes. */
  Future<Void> end(HttpServerResponse response, Buffer last);

  Future<Void> fail(HttpServerResponse response, EtcdException error);
}
