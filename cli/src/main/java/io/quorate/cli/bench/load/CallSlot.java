package io.quorate.cli.bench.load;

import io.quorate.cli.bench.workload.LoadOperation;
import org.jspecify.annotations.Nullable;

/** A reusable slot for one operation in flight on a link. Used on one event loop. */
public final class CallSlot {
  private final LoadOperation operation = new LoadOperation();
  final Link link;

  /** The operation's scheduled start, from which its latency is measured. */
  long intendedNanos;

  private long sentNanos;
  private boolean inFlight;
  private @Nullable String redirect;

  CallSlot(Link link) {
    this.link = link;
  }

  public LoadOperation operation() {
    return operation;
  }

  void begin(long intended, long now) {
    intendedNanos = intended;
    sentNanos = now;
    inFlight = true;
    redirect = null;
  }

  void end() {
    inFlight = false;
  }

  boolean inFlightSinceBefore(long nanos) {
    return inFlight && sentNanos - nanos < 0;
  }

  /** The address to which the server redirected the operation; null for none. */
  public @Nullable String redirect() {
    return redirect;
  }

  public void redirectTo(@Nullable String address) {
    redirect = address;
  }
}
