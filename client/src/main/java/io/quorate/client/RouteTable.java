package io.quorate.client;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Cache of the routing table. Calls never wait for it: they use the gateway until it is loaded. It
 * is refreshed when it expires or a node reports a stale route, one request at a time and rate
 * limited. Thread-safe.
 */
final class RouteTable {
  private static final long MAX_AGE_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  private final Transport gateway;
  private final AtomicBoolean looking = new AtomicBoolean();
  private volatile Known known = new Known(null, "");
  private volatile long lookedNanos = System.nanoTime() - MAX_AGE_NANOS - 1;

  /**
   * The last response.
   *
   * @param routes null until the table is loaded, and if direct access is disabled
   */
  private record Known(@Nullable Routes routes, String etag) {}

  RouteTable(Transport gateway) {
    this.gateway = gateway;
  }

  @Nullable Routes current() {
    if (System.nanoTime() - lookedNanos > MAX_AGE_NANOS) {
      look();
    }
    return known.routes();
  }

  /** Refreshes the table, rate limited, after a sign that it is stale. */
  void suspect() {
    if (System.nanoTime() - lookedNanos > PAUSE_NANOS) {
      look();
    }
  }

  /** Refreshes the table if a node reports a newer routing epoch. */
  void heard(long epoch) {
    Routes routes = known.routes();
    if (routes != null && epoch > routes.epoch()) {
      suspect();
    }
  }

  private void look() {
    if (!looking.compareAndSet(false, true)) {
      return;
    }
    lookedNanos = System.nanoTime();
    Known before = known;
    HttpCall call = HttpCall.get("/v1/routing");
    HttpCall conditional =
        before.etag().isEmpty() ? call : call.with("If-None-Match", before.etag());
    var _ =
        gateway
            .send(conditional, ResponseDecoder.of(response -> answered(response, before)))
            .whenComplete((now, error) -> {
              if (error == null) {
                known = now;
              } else {
                // Keep the cached table, and allow a retry after a short pause.
                lookedNanos = System.nanoTime() - MAX_AGE_NANOS + PAUSE_NANOS;
              }
              looking.set(false);
            });
  }

  private static Known answered(HttpResponse<byte[]> response, Known before) {
    return response.statusCode() == 304
        ? before
        : new Known(Routes.read(response.body()), response.headers().firstValue("ETag").orElse(""));
  }
}
