package io.quorate.storage.cluster.catalog;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.storage.data.command.Command.RaiseRevision;
import java.time.Instant;

/**
 * The values from which counters continue after a loss of history. A margin above the last known
 * value is not enough, since the lost history may have added the same margin in a recovery of its
 * own. So each floor is the wall-clock time, in a unit that passes faster than its counter rises.
 * Only if the clock is behind the known value does a margin apply. Pure.
 */
public final class CounterFloors {
  /** A clock that shows an earlier time is wrong. Ids count from here, to stay short. */
  private static final long ORIGIN_MS = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

  private static final long REVISION_MARGIN = 1L << 32;
  private static final int ID_MARGIN = 1_000;

  /** Leaves half of the tenant ids, whatever the clock shows. */
  private static final int MAX_TENANT_ID_BY_CLOCK = 1 << 30;

  private CounterFloors() {}

  /**
   * The revision {@link RevisionLimits#byClock by the clock}, or a margin above the known one.
   *
   * @param known the highest revision, or earlier floor, that is known of the group
   * @throws QuorateException CONFLICT if revisions would come too close to 2^53
   */
  public static long revision(long known, long nowMs) {
    long micros = Math.multiplyExact(Math.max(nowMs, ORIGIN_MS), 1_000);
    long byClock = RevisionLimits.byClock(known, nowMs);
    long floor = byClock > known ? byClock : known + REVISION_MARGIN;
    if (known < 0 || floor < 0 || Math.max(floor, micros) > RaiseRevision.MAX_FLOOR) {
      throw ErrorCode.CONFLICT.error(
          "the revision can't be raised above %s: it must stay below 2^53; check the clock, which shows %s"
              .formatted(Long.toUnsignedString(known), Instant.ofEpochMilli(nowMs)));
    }
    return floor;
  }

  /** Milliseconds since 2025. */
  public static long epochOrJobId(long known, long nowMs) {
    return Math.max(nowMs - ORIGIN_MS, known + ID_MARGIN);
  }

  /** Seconds since 2025. */
  public static int tenantId(int known, long nowMs) {
    long byClock = Math.min((nowMs - ORIGIN_MS) / 1_000, MAX_TENANT_ID_BY_CLOCK);
    return Math.toIntExact(Math.max(byClock, (long) known + ID_MARGIN));
  }
}
