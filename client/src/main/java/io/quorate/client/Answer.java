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
record Answer<T>(Function<HttpResponse<byte[]>, T> read, @Nullable T absent) {
  /** Of calls that there is nothing to know of but that they were done. */
  @SuppressWarnings("NullAway") // Void has no other value.
  static final Answer<Void> NOTHING = new Answer<>(response -> null, null);

  static final Answer<byte[]> BODY = ofBody(body -> body);

  static <T> Answer<T> of(Function<HttpResponse<byte[]>, T> read) {
    return new Answer<>(read, null);
  }

  static <T> Answer<T> ofBody(Function<byte[], T> read) {
    return of(response -> read.apply(response.body()));
  }

  Answer<T> orIfAbsent(T answer) {
    return new Answer<>(read, answer);
  }
}
