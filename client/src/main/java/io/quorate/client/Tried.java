package io.quorate.client;

/** The outcome of one attempt of a call. */
sealed interface Tried<T> {
  record Answered<T>(T answer) implements Tried<T> {}

  record Failed<T>(Failure failure) implements Tried<T> {}
}
