package io.quorate.system.acceptance.lock;

import io.quorate.client.QuorateClient;
import io.quorate.proto.error.QuorateException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** Acquires locks through the Java client. */
final class JavaLockClient implements LockClient {
  private final QuorateClient client;

  JavaLockClient(QuorateClient client) {
    this.client = client;
  }

  @Override
  public Optional<HeldLock> take(String lock) {
    try {
      return client
          .locks()
          .tryLock(lock, Duration.ofSeconds(2), Duration.ofSeconds(10))
          .map(taken ->
              new HeldLock(
                  new String(taken.key(), StandardCharsets.UTF_8),
                  taken.fencingToken(),
                  taken::close,
                  () -> taken.lease().abandon()));
    } catch (QuorateException e) {
      // A lease of two seconds may end while a busy machine looks away.
      return Optional.empty();
    }
  }
}
