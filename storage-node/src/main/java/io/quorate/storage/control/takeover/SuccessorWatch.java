package io.quorate.storage.control.takeover;

import com.google.protobuf.ByteString;
import io.quorate.proto.backup.Takeovers;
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
  private record Seen(ByteString heartbeat, long sinceNanos) {}

  private final LongSupplier nanoTime;
  private volatile Map<String, Seen> seen = Map.of();

  SuccessorWatch(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  void poll(Collection<String> successors, Function<String, Optional<ByteString>> heartbeats) {
    Map<String, Seen> next = new HashMap<>();
    for (String successor : successors) {
      Seen before = seen.get(successor);
      heartbeats
          .apply(successor)
          .map(
              now ->
                  before != null && before.heartbeat().equals(now)
                      ? before
                      : new Seen(now, nanoTime.getAsLong()))
          .ifPresent(now -> next.put(successor, now));
    }
    seen = next;
  }

  /** Also true until a heartbeat that is there has been watched for long enough. */
  boolean mayRun(String successor) {
    Seen last = seen.get(successor);
    return last != null && nanoTime.getAsLong() - last.sinceNanos() < Takeovers.SILENCE.toNanos();
  }
}
