package io.quorate.gateway.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import org.jspecify.annotations.Nullable;

/** The framing of one call's messages. On its event loop only. */
public abstract class Wire {
  protected final PendingBytes pending = new PendingBytes();

  /** Adds bytes that have arrived. */
  public final void append(Buffer bytes) {
    pending.append(bytes);
  }

  /** The bytes that have arrived and are not part of a message that was taken. */
  public final int pendingBytes() {
    return pending.size();
  }

  /** Those of the pending bytes that need room in the budget before a message is taken. */
  public int chargeableBytes() {
    return pendingBytes();
  }

  /** The size of the last message that was taken, if it was compressed; else 0. */
  public int inflatedBytes() {
    return 0;
  }

  /**
   * Takes the next message. Throws the API's error if it is malformed or too large.
   *
   * @param hasEnded whether no more bytes will arrive
   * @return null if no message is complete
   */
  public abstract <Q extends Message> @Nullable Q next(Q prototype, boolean hasEnded);

  /**
   * The estimated bytes that {@link #next} would parse; 0 if no message is complete. May throw as
   * it does.
   */
  public abstract long nextBytes();

  /** Sets the headers of a response that has messages. */
  public abstract void begin(HttpServerResponse response);

  public abstract Buffer encode(Message message);

  /** Encodes a message from the parts of its protobuf form. */
  public Buffer encode(Message head, Buffer rest) {
    return encode(merged(head, rest));
  }

  /** Ends a successful response with these bytes. */
  public abstract Future<Void> end(HttpServerResponse response, Buffer last);

  /** Ends a response with the API's error for a failure. */
  public abstract Future<Void> fail(HttpServerResponse response, Throwable failure);

  /** Parses a message from its parts, for an encoding in which they can't be concatenated. */
  protected static Message merged(Message head, Buffer rest) {
    try {
      return head.toBuilder().mergeFrom(rest.getBytes()).build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the parts of a response are malformed", e);
    }
  }
}
