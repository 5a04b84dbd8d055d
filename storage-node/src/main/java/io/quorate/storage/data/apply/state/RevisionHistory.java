package io.quorate.storage.data.apply.state;

import java.util.Optional;

/**
 * One tenant's revisions as a reader sees them in a view.
 *
 * <p>A tracked tenant reports the revision of its last change, which may be far older than the
 * group's retained history. Its keys were the same at all revisions from that change to its next
 * one, so a read can use any of them that is still retained.
 *
 * @param record the tenant's record at the view's revision
 */
public record RevisionHistory(StateView view, int tenantId, TenantRevision record) {
  /** The result of {@link #retained} for a revision whose state is lost. */
  public static final long COMPACTED = -1;

  public static RevisionHistory of(StateView view, int tenantId) {
    return new RevisionHistory(
        view, tenantId, TenantRevision.at(view, tenantId, view.position().revision()));
  }

  /** The revision that stands for the tenant's current state. */
  public long current() {
    TenantPause pause = view.ownership().pause(tenantId);
    return pause.isActive() ? pause.lastChange() : record.current(view.position().revision());
  }

  /**
   * Returns a revision of at least {@code oldest} at which the tenant had the same keys as at
   * {@code revision}, or {@link #COMPACTED}. The states within a pause count as lost.
   */
  public long retained(long revision, long oldest) {
    long found = withSameKeys(revision, oldest);
    boolean isCurrent = record.isTracked() && revision >= record.lastChange();
    return found != COMPACTED && !isCurrent && TenantPause.covers(view, tenantId, found)
        ? COMPACTED
        : found;
  }

  /** As {@link #retained}, but also within a pause. */
  public long withSameKeys(long revision, long oldest) {
    if (revision >= oldest) {
      return revision;
    } else if (!record.isTracked()) {
      return COMPACTED;
    } else if (revision >= record.lastChange()) {
      return view.position().revision();
    }
    long at = recordedFrom(oldest);
    TenantRevision then = TenantRevision.at(view, tenantId, at);
    return then.isTracked() && then.lastChange() <= revision ? at : COMPACTED;
  }

  /** The tenant's record as of its last change whose history is compacted, if that is known. */
  public Optional<TenantRevision> beforeHistory(long oldest) {
    TenantRevision then = TenantRevision.at(view, tenantId, recordedFrom(oldest));
    return Optional.of(then).filter(found -> found.isTracked() && found.lastChange() <= oldest);
  }

  private long recordedFrom(long oldest) {
    return Math.max(oldest, view.compactRevisions().of(TenantRevision.KEYSPACE));
  }
}
