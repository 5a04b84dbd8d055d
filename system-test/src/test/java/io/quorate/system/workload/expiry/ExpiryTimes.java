package io.quorate.system.workload.expiry;

import io.quorate.system.checker.FinalReads;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Result;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The earliest time at which each value may expire, by the clients' clock. Values are unique, so a
 * value identifies its put.
 *
 * <p>A TTL starts when the leader stamps the put, which is after the call. A group's time never
 * runs faster than this machine's clock, and it stands still between leaders. An expiration within
 * the TTL after the call is therefore too early, but there is no upper bound.
 */
public final class ExpiryTimes {
  static final long NEVER = Long.MAX_VALUE;

  /** What ends later than this is not waited for. */
  private static final long LASTING_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final int THE_SERVER = -1;

  private final Map<String, LeaseLifetime> leases;
  private final Map<String, Operation> puts = new HashMap<>();

  public ExpiryTimes(Collection<Operation> operations, Map<String, LeaseLifetime> leases) {
    this.leases = Map.copyOf(leases);
    for (Operation operation : operations) {
      if (operation.action() instanceof Action.PutEnding put) {
        puts.put(put.value(), operation);
      }
    }
  }

  /** Before this moment it did not end; {@link #NEVER} for what stays. */
  long earliestNanos(String value) {
    Operation operation = puts.get(value);
    if (operation == null || !(operation.action() instanceof Action.PutEnding put)) {
      return NEVER;
    }
    long byTime =
        put.ttlMs() == 0
            ? NEVER
            : operation.calledNanos() + TimeUnit.MILLISECONDS.toNanos(put.ttlMs());
    LeaseLifetime lease = leases.get(put.leaseId());
    return Math.min(byTime, lease == null ? NEVER : lease.earliestNanos());
  }

  /** Whether its end may have been seen at that moment. */
  public boolean mayHaveEnded(String value, long seenNanos) {
    return earliestNanos(value) <= seenNanos;
  }

  /** Whether it is there for minutes to come, unless somebody deletes it. */
  boolean isLasting(String value, long nowNanos) {
    return earliestNanos(value) > nowNanos + LASTING_NANOS;
  }

  /** The lease that alone ends this value; null when there is none, or a time that may be first. */
  public @Nullable String onlyLeaseOf(String value) {
    Operation operation = puts.get(value);
    boolean isOnly =
        operation != null
            && operation.action() instanceof Action.PutEnding put
            && put.ttlMs() == 0
            && !put.leaseId().isEmpty();
    return isOnly ? ((Action.PutEnding) operation.action()).leaseId() : null;
  }

  public @Nullable LeaseLifetime leaseOf(String value) {
    Operation operation = puts.get(value);
    return operation != null && operation.action() instanceof Action.PutEnding put
        ? leases.get(put.leaseId())
        : null;
  }

  /**
   * The ends as operations of the server: deletions that begin at the earliest moment, that nobody
   * has an answer of, and that find the key only while it holds this value.
   *
   * <p>So the search for a linearization may let each key end once at any time after that moment,
   * or not at all, and at no other time. That is all that is promised of an end but that it comes,
   * which is waited for.
   */
  public List<Operation> asOperations() {
    List<Operation> ends = new ArrayList<>();
    for (Operation put : puts.values()) {
      String value = String.valueOf(FinalReads.valueOf(put.action()));
      long from = earliestNanos(value);
      if (put.mayHaveWritten() && from != NEVER) {
        Result unseen = new Result.Unknown("nobody is told of an end");
        ends.add(new Operation(THE_SERVER, put.key(), new Action.End(value), from, from, unseen));
      }
    }
    return ends;
  }
}
