package io.quorate.storage.control.takeover;

import com.google.protobuf.ByteString;
import io.quorate.model.backup.Takeovers;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Whether the clusters that have replaced this one still run, by the changes of their heartbeats.
 * It compares no clocks, and needs none of their keys. {@link #poll} is for one thread, which it
 * blocks; the rest is thread-safe.
 */
final class SuccessorWatch {
  private record Seen(Optional<ByteString> heartbeat, long sinceNanos, long untilNanos) {
    boolean hasStopped() {
      return heartbeat.isEmpty() || untilNanos - sinceNanos >= Takeovers.SILENCE.toNanos();
    }
  }

  private final LongSupplier nanoTime;
  private volatile Map<String, Seen> seen = Map.of();

  SuccessorWatch(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void poll(Collection<String> successors, Function<String, Optional<ByteString>> heartbeats) {
    Map<String, Seen> next = new HashMap<>();
    for (String successor : successors) {
      Optional<ByteString> heartbeat = heartbeats.apply(successor);
      long now = nanoTime.getAsLong();
      Seen before = seen.get(successor);
      long since =
          before != null && before.heartbeat().equals(heartbeat) ? before.sinceNanos() : now;
      next.put(successor, new Seen(heartbeat, since, now));
    }
    seen = next;
  }

  /** True unless recent polls have shown the opposite, so also while the store can't be read. */
  boolean mayRun(String successor) {
    Seen last = seen.get(successor);
    return last == null
        || !last.hasStopped()
        || nanoTime.getAsLong() - last.untilNanos() > Takeovers.SILENCE.toNanos();
  }
}
