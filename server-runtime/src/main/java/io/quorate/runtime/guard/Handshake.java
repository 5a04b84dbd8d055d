package io.quorate.runtime.guard;

import java.util.function.BooleanSupplier;

/** A connection before its protocol is known: its TLS handshake, or its first bytes of HTTP. */
final class Handshake implements TrackedRequests {
  private final AnonymousBudget budget;
  private final BooleanSupplier isTls;
  private long bytes;
  private long sinceMs;

  Handshake(AnonymousBudget budget, BooleanSupplier isTls) {
    this.budget = budget;
    this.isTls = isTls;
  }

  @Override
  public void received(int more) {
    sinceMs = bytes == 0 ? budget.nowMs() : sinceMs;
    bytes += more;
  }

  @Override
  public long heldBytes(boolean isAnonymous) {
    return isTls.getAsBoolean() ? bytes : Http1Requests.parsedBytes(bytes);
  }

  @Override
  public boolean expire() {
    return bytes > 0 && budget.isHeadOverdue(sinceMs);
  }
}
