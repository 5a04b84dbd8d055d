package io.quorate.client;

import java.net.http.HttpResponse;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a gateway's response into the result of a call.
 *
 * @param read decodes a successful (2xx) response
 * @param absent the result for {@code not_found}; null if that is an error
 * @param afterUnknown corrects the result of a retry that follows an unknown outcome
 */
record ResponseDecoder<T>(
    Function<HttpResponse<byte[]>, T> read, @Nullable T absent, UnaryOperator<T> afterUnknown) {
  /** For calls without a result. */
  @SuppressWarnings("NullAway") // Void has no other value.
  static final ResponseDecoder<Void> NOTHING = of(response -> null);

  static final ResponseDecoder<byte[]> BODY = ofBody(body -> body);

  static <T> ResponseDecoder<T> of(Function<HttpResponse<byte[]>, T> read) {
    return new ResponseDecoder<>(read, null, UnaryOperator.identity());
  }

  static <T> ResponseDecoder<T> ofBody(Function<byte[], T> read) {
    return of(response -> read.apply(response.body()));
  }

  ResponseDecoder<T> orIfAbsent(T answer) {
    return new ResponseDecoder<>(read, answer, afterUnknown);
  }

  ResponseDecoder<T> ifAfterUnknown(UnaryOperator<T> correction) {
    return new ResponseDecoder<>(read, absent, correction);
  }
}
