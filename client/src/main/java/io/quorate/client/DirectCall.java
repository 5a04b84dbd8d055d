package io.quorate.client;

import io.quorate.proto.grpc.Method;
import io.quorate.v1.GetRequest;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call to a storage node: gRPC method, request, and decoder of the response.
 *
 * @param group chooses the group to send it to; returns null if the table has none
 * @param read decodes the response; throws QuorateException if that represents an error
 * @param absent the result for {@code not_found}; null if that is an error
 */
record DirectCall<Q, R, T>(
    Function<Routes, @Nullable String> group,
    Method<Q, R> method,
    Q message,
    Function<R, T> read,
    @Nullable T absent) {
  /** Creates a call whose keys are all in the group of this one. */
  DirectCall(byte[] key, Method<Q, R> method, Q message, Function<R, T> read, @Nullable T absent) {
    this(routes -> routes.groupOf(key), method, message, read, absent);
  }

  /** Whether any replica can serve it. */
  boolean isStaleRead() {
    return message instanceof GetRequest get && get.getStale();
  }
}
