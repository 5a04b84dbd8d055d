package io.quorate.proto.op;

import java.time.Instant;

/** How high revisions are raised. */
public final class RevisionLimits {
  /** Revisions below this have 14 digits at most, which is all that Lua's JSON encoder keeps. */
  public static final long SHORT = 100_000_000_000_000L;

  /**
   * The only floor that a tenant can request, so that it can move its group's counter once at most.
   * An etcd reaches it after three years of 10,000 writes a second.
   */
  public static final long IMPORT_FLOOR = 1_000_000_000_000L;

  /** The rate of the clock's revision, which no group exceeds on average. */
  public static final long PER_MS = 100;

  private static final long ORIGIN_MS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  /** No version has raised a group to an earlier Unix time. */
  private static final long EARLIEST_MS = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();

  private RevisionLimits() {}

  /**
   * The revision to which a group is raised at a time: 100,000 for each second since 2026, which
   * stays below {@link #SHORT} until 2057. A group that an earlier version has raised to the Unix
   * time in microseconds keeps that clock.
   *
   * @param known the highest revision that is known of the group
   */
  public static long byClock(long known, long nowMs) {
    return known >= EARLIEST_MS * 1_000
        ? Math.multiplyExact(Math.max(nowMs, EARLIEST_MS), 1_000)
        : Math.max((nowMs - ORIGIN_MS) * PER_MS, 2 * IMPORT_FLOOR);
  }
}
