package io.quorate.client;

import io.quorate.proto.grpc.Method;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call to a storage node: gRPC method, request, and decoder of the response.
 *
 * @param key any key of the call; all its keys are in one group
 * @param read decodes the response; throws QuorateException if that represents an error
 * @param absent the result for {@code not_found}; null if that is an error
 */
record DirectCall<Q, R, T>(
    byte[] key, Method<Q, R> method, Q message, Function<R, T> read, @Nullable T absent) {}
