package io.quorate.cli.context;

import io.quorate.client.admin.RevocationRequests.ListUnconfirmedServers;
import io.quorate.client.admin.RevocationRequests.UnconfirmedServers;
import io.quorate.proto.error.QuorateException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Waits until no server accepts rights that a command has ended.
 *
 * @param gateway itself waits a moment before it lists a server, which paces the requests
 */
record RevocationWait(
    Function<ListUnconfirmedServers, UnconfirmedServers> gateway,
    Consumer<String> say,
    LongSupplier nanoTime) {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  void run() {
    try {
      UnconfirmedServers first = gateway.apply(new ListUnconfirmedServers(null));
      if (!first.servers().isEmpty()) {
        await(first);
      }
    } catch (QuorateException e) {
      // The change is made. It may even have ended the credential that this request needs.
      say.accept(
          "warning: the change is made, but it is unknown whether all servers have it yet: "
              + e.detail());
    }
  }

  private void await(UnconfirmedServers first) {
    say.accept(
        "The change is made, but not confirmed by %s. Waiting up to %s s, until they have it or stop serving."
            .formatted(
                String.join(", ", first.servers()), Math.ceilDiv(first.remainingMs(), 1_000)));
    // A server that renews its lease meanwhile has the change, even if it can't report that.
    long endNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(first.remainingMs());
    UnconfirmedServers latest = first;
    while (!latest.servers().isEmpty() && nanoTime.getAsLong() - endNanos < 0) {
      try {
        latest = gateway.apply(new ListUnconfirmedServers(first.revision()));
      } catch (QuorateException e) {
        // The leases run out whether or not this gateway can be reached.
        LockSupport.parkNanos(Math.min(PAUSE_NANOS, endNanos - nanoTime.getAsLong()));
      }
    }
    say.accept("Each server has the change, or has stopped serving.");
  }
}
