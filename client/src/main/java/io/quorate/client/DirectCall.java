package io.quorate.client;

import io.quorate.proto.rpc.Method;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call to a storage node: gRPC method, request, and decoder of the response.
 *
 * @param key any key of the call; all are of its group
 * @param read what the answer says; throws QuorateException for what is an error all the same
 * @param absent what {@code not_found} means; null where that is an error
 */
record DirectCall<Q, R, T>(
    byte[] key, Method<Q, R> method, Q message, Function<R, T> read, @Nullable T absent) {}
