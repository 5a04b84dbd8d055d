package io.quorate.storage.cluster.founding;

import io.quorate.storage.cluster.founding.FoundingRule.Decision;
import io.quorate.storage.cluster.founding.FoundingRule.Found;
import io.quorate.storage.cluster.founding.FoundingRule.Wait;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds a new founding back until the same nodes have been empty for so long that a running member
 * of their former cluster has called one of them. For one thread.
 */
final class QuietPeriod {
  /** Longer than the pause after which a node dials a closed port or an empty node again. */
  private static final long NANOS = TimeUnit.MILLISECONDS.toNanos(1_200);

  private @Nullable Decision last;
  private long sinceNanos;

  /** Returns the decision of the newest round, or a wait if it is too early to act on it. */
  Decision apply(Decision decision, long nowNanos) {
    if (!decision.equals(last)) {
      last = decision;
      sinceNanos = nowNanos;
    }
    return decision instanceof Found && nowNanos - sinceNanos < NANOS
        ? new Wait("the initial nodes are empty, and found a cluster unless a member of one calls")
        : decision;
  }
}
