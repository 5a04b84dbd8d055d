package io.quorate.system.bench.neighbours;

import io.quorate.system.harness.http.Response;
import java.io.IOException;

/** A request that failed as a whole or in part. The message is the error's code. */
final class FailedRequest extends IOException {
  private static final long serialVersionUID = 1L;

  /** The pause after a failure that has no Retry-After. */
  static final int DEFAULT_PAUSE_SECONDS = 1;

  final long succeededOperations;
  final int pauseSeconds;

  FailedRequest(String code, long succeededOperations) {
    super(code);
    this.succeededOperations = succeededOperations;
    this.pauseSeconds = DEFAULT_PAUSE_SECONDS;
  }

  FailedRequest(Response response) {
    super(response.json().path("code").asText());
    this.succeededOperations = 0;
    this.pauseSeconds =
        response.header("Retry-After").map(Integer::valueOf).orElse(DEFAULT_PAUSE_SECONDS);
  }

  /** Returns the number of operations if all have succeeded, and throws otherwise. */
  static long requireAll(long succeeded, long sent) throws FailedRequest {
    if (succeeded != sent) {
      throw new FailedRequest("incomplete", succeeded);
    }
    return succeeded;
  }

  /** Throws unless a response, which counts as one operation, is as expected. */
  static long require(boolean isExpected) throws FailedRequest {
    if (!isExpected) {
      throw new FailedRequest("unexpected response", 0);
    }
    return 1;
  }
}
