package io.quorate.system.acceptance.lock;

import java.util.Optional;

/** Acquires locks through one of the public interfaces. For one thread. */
interface LockClient extends AutoCloseable {
  /** Waits for its turn for some seconds; empty when it did not come. */
  Optional<HeldLock> take(String lock) throws Exception;

  @Override
  default void close() {}
}
