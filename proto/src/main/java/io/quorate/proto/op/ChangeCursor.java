package io.quorate.proto.op;

/** Where a group continues a search for changes. */
public sealed interface ChangeCursor {
  /**
   * In the history window, which is searched backwards.
   *
   * @param upTo the highest revision that is not searched yet
   * @param span how many revisions the step tries to cover
   */
  record InWindow(long upTo, long span) implements ChangeCursor {}

  /**
   * In the current and the kept versions.
   *
   * @param start the next key of the store; empty at first
   */
  record InRows(byte[] start) implements ChangeCursor {}

  /** The search has ended. */
  record AtEnd() implements ChangeCursor {}
}
