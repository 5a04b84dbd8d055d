package io.quorate.system.bench.age;

import java.util.List;
import java.util.Optional;

/** The requests of the loads that both systems have. Each fails on an unexpected response. */
interface AgedStore {
  String VALUE = "0123456789abcdef".repeat(4);

  /** Writes keys that must not exist yet. */
  void create(List<String> keys);

  /** Deletes keys that must exist. */
  void delete(List<String> keys);

  /** Writes keys with a limited lifetime, and returns when it has ended. */
  void createExpiring(List<String> keys) throws InterruptedException;

  Optional<String> firstKey(String prefix);

  long count(String prefix);

  /** Acquires and releases a lock with a new lease, and returns its fencing token. */
  long lockOnce(String name);

  void putAtomically(List<String> keys);
}
