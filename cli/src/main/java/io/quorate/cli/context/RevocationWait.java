package io.quorate.cli.context;

import io.quorate.client.admin.RevocationRequests.ListUnconfirmedServers;
import io.quorate.client.admin.RevocationRequests.UnconfirmedServers;
import io.quorate.proto.error.QuorateException;
import java.util.concurrent.TimeUnit;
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
      latest = gateway.apply(new ListUnconfirmedServers(first.revision()));
    }
    say.accept("Each server has the change, or has stopped serving.");
  }
}
