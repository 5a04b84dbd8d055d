package io.quorate.client;

import java.net.http.HttpResponse;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a gateway's response into the result of a call.
 *
 * @param read of a success (2xx)
 * @param absent of {@code not_found}; null where that is an error
 */
record ResponseDecoder<T>(Function<HttpResponse<byte[]>, T> read, @Nullable T absent) {
  /** Of calls that there is nothing to know of but that they were done. */
  @SuppressWarnings("NullAway") // Void has no other value.
  static final ResponseDecoder<Void> NOTHING = new ResponseDecoder<>(response -> null, null);

  static final ResponseDecoder<byte[]> BODY = ofBody(body -> body);

  static <T> ResponseDecoder<T> of(Function<HttpResponse<byte[]>, T> read) {
    return new ResponseDecoder<>(read, null);
  }

  static <T> ResponseDecoder<T> ofBody(Function<byte[], T> read) {
    return of(response -> read.apply(response.body()));
  }

  ResponseDecoder<T> orIfAbsent(T answer) {
    return new ResponseDecoder<>(read, answer);
  }
}
