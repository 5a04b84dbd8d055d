package io.quorate.proto.op;

/** How high revisions are raised. */
public final class RevisionLimits {
  /** Revisions below this have 14 digits at most, which is all that Lua's JSON encoder keeps. */
  public static final long SHORT = 100_000_000_000_000L;

  /**
   * The only floor that a tenant can request, so that it can move its group's counter once at most.
   * An etcd reaches it after three years of 10,000 writes a second.
   */
  public static final long IMPORT_FLOOR = 1_000_000_000_000L;

  private RevisionLimits() {}
}
