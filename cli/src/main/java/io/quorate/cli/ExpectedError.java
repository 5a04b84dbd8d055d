package io.quorate.cli;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.Optional;
import java.util.function.Supplier;

/** Sends requests for which one error is a normal outcome, such as a read of what may be absent. */
public final class ExpectedError {
  private ExpectedError() {}

  /** Returns the result of a request, or empty if it fails with the expected code. */
  public static <T> Optional<T> emptyIf(ErrorCode expected, Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (QuorateException e) {
      if (e.code() != expected) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
