package io.quorate.model.watch;

/** Where a watch begins. */
public sealed interface WatchStart {

  /**
   * Starts after all writes that were acknowledged before the watch opened. Its positions are 0
   * until the caller replaces them with the groups' current revisions.
   */
  record Now() implements WatchStart {}

  /** Resumes after the changes that were delivered with this token. */
  record Resume(String token) implements WatchStart {}

  /** Starts at this revision, inclusive; one group must hold all the keys. */
  record FromRevision(long revision) implements WatchStart {}
}
