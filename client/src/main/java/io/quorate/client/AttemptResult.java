package io.quorate.client;

/** The outcome of one attempt of a call. */
sealed interface AttemptResult<T> {
  record Answered<T>(T answer) implements AttemptResult<T> {}

  record Failed<T>(FailedAttempt failure) implements AttemptResult<T> {}
}
