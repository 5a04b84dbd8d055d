package io.quorate.system.acceptance.lock;

import java.util.Optional;

/** Somebody who wants a lock, by an interface of its own. For one thread. */
interface LockClient extends AutoCloseable {
  /** Waits for its turn for some seconds; empty when it did not come. */
  Optional<HeldLock> take(String lock) throws Exception;

  @Override
  default void close() {}
}
