package io.quorate.gateway.scan;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.proto.scan.Folders;
import io.quorate.proto.scan.ScanRange;
import io.vertx.core.Future;
import java.util.OptionalLong;

/** Counts a tenant's current keys with a prefix. Used on one event loop. */
@FunctionalInterface
public interface KeyCounter {
  /** Completes with the number; empty if there are too many keys to count in a few seconds. */
  Future<OptionalLong> count(int tenantId, byte[] prefix);

  /** Counts by a scan of the keys without their values. */
  static KeyCounter scanning(Dispatcher dispatcher) {
    return (tenantId, prefix) -> {
      ScanRange range = ScanRange.ofPrefix(prefix, true, false);
      long deadlineNanos = dispatcher.timer().nanoTime() + 3_000_000_000L;
      Scanner.Budget chunk = new Scanner.Budget(10_000, 1 << 20, deadlineNanos, 3_000_000_000L);
      Listing counting = new Listing(Folders.NONE, new byte[0], true);
      return Future.succeededFuture()
          .compose(
              now -> {
                Scanner scanner = Scanner.begin(dispatcher, tenantId, range, false);
                return new KeySearch(
                        scanner, counting, chunk, dispatcher.timer()::nanoTime, () -> {})
                    .read();
              })
          .map(
              page ->
                  page.nextToken() == null
                      ? OptionalLong.of(page.matched())
                      : OptionalLong.empty());
    };
  }
}
