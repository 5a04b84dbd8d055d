package io.quorate.system.workload.history;

/**
 * A client's request for one key. Values are unique in a history, so a read identifies the write
 * that it saw.
 */
public sealed interface Action {
  record Read() implements Action {}

  record Put(String value) implements Action {}

  /**
   * With an end: after a time, with a lease, or whichever comes first.
   *
   * @param ttlMs 0 for none; whole seconds
   * @param leaseId empty for none
   */
  record PutEnding(String value, long ttlMs, String leaseId) implements Action {}

  /** Only if the key exists with that revision. */
  record PutIfMatch(String value, long revision) implements Action {}

  /** Only if the key does not exist. */
  record PutIfAbsent(String value) implements Action {}

  record Delete() implements Action {}

  /** Only if the key exists with that revision. */
  record DeleteIfMatch(long revision) implements Action {}

  /**
   * The server's own: the key's end, if it still holds that value. Nobody asks for it and nobody is
   * told, so in a history it is a deletion without an answer.
   */
  record End(String value) implements Action {}

  default boolean isRead() {
    return this instanceof Read;
  }

  default boolean isDelete() {
    return this instanceof Delete || this instanceof DeleteIfMatch;
  }
}
