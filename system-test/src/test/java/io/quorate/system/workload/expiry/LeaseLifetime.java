package io.quorate.system.workload.expiry;

import java.util.concurrent.TimeUnit;

/**
 * What an owner knows about its lease. All times are from {@code System.nanoTime}.
 *
 * @param keptNanos when the last grant or keep-alive was called that was acknowledged
 * @param revokedNanos when it was revoked first, or {@link ExpiryTimes#NEVER}; perhaps in vain
 * @param goneNanos when an answer came that says that it is gone in all groups, or {@link
 *     ExpiryTimes#NEVER}
 */
public record LeaseLifetime(
    String id, long ttlMs, long keptNanos, long revokedNanos, long goneNanos) {
  public static LeaseLifetime granted(String id, long ttlMs, long calledNanos) {
    return new LeaseLifetime(id, ttlMs, calledNanos, ExpiryTimes.NEVER, ExpiryTimes.NEVER);
  }

  public LeaseLifetime kept(long calledNanos) {
    return new LeaseLifetime(id, ttlMs, calledNanos, revokedNanos, goneNanos);
  }

  public LeaseLifetime revoked(long calledNanos, long returnedNanos) {
    return new LeaseLifetime(id, ttlMs, keptNanos, calledNanos, returnedNanos);
  }

  /**
   * Before this it can't have ended in any group. An acknowledged keep-alive found it in each of
   * them and gave it its whole time there, so each end comes after that, or by a revocation. A
   * keep-alive that finds it gone in one group ends it in the others too: then its time was over in
   * that group. One without an answer may have given it more time, which shifts an end further.
   */
  long earliestNanos() {
    return Math.min(keptNanos + TimeUnit.MILLISECONDS.toNanos(ttlMs), revokedNanos);
  }
}
