package io.quorate.gateway.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import org.jspecify.annotations.Nullable;

/** The framing of one call's messages. On its event loop only. */
public interface Wire {
  /** Adds bytes that have arrived. */
  void append(Buffer bytes);

  /** The bytes that have arrived and are not part of a message that was taken. */
  int pendingBytes();

  /** Those of the pending bytes that need room in the budget before a message is taken. */
  default int chargeableBytes() {
    return pendingBytes();
  }

  /** The size of the last message that was taken, if it was compressed; else 0. */
  default int inflatedBytes() {
    return 0;
  }

  /**
   * Takes the next message. Throws the API's error if it is malformed or too large.
   *
   * @param hasEnded whether no more bytes will arrive
   * @return null if no message is complete
   */
  <Q extends Message> @Nullable Q next(Q prototype, boolean hasEnded);

  /** Sets the headers of a response that has messages. */
  void begin(HttpServerResponse response);

  Buffer encode(Message message);

  /** Encodes a message from the parts of its protobuf form. */
  Buffer encode(Message head, Buffer rest);

  /** Ends a successful response with these bytes. */
  Future<Void> end(HttpServerResponse response, Buffer last);

  /** Ends a response with the API's error for a failure. */
  Future<Void> fail(HttpServerResponse response, Throwable failure);

  /** Parses a message from its parts, for an encoding in which they can't be concatenated. */
  static Message merged(Message head, Buffer rest) {
    try {
      return head.toBuilder().mergeFrom(rest.getBytes()).build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the parts of a response are malformed", e);
    }
  }
}
