package io.quorate.model.job;

import static io.quorate.model.job.Use.BACKUP;
import static io.quorate.model.job.Use.GROUP_ACCESS;
import static io.quorate.model.job.Use.GROUP_REMOVAL;
import static io.quorate.model.job.Use.HANDOVER;
import static io.quorate.model.job.Use.MEMBER_CHANGE;
import static io.quorate.model.job.Use.MOVE;
import static io.quorate.model.job.Use.NODE_ACCESS;
import static io.quorate.model.job.Use.RESTORE;
import static io.quorate.model.job.Use.RESTORE_IN_PLACE;
import static io.quorate.model.job.Use.REVERT;
import static io.quorate.model.job.Use.ROLLING_RESTART;
import static io.quorate.model.job.Use.YIELDING_REVERT;

import java.util.Set;

/**
 * The table of which jobs exclude or wait for which. It applies to claims whose resources overlap.
 *
 * <p>No use waits for itself, directly or through others, so jobs can't deadlock. A handover waits
 * for backups and reverts, but later ones let it go first, so a series of them can't starve it.
 */
public final class Conflicts {
  private Conflicts() {}

  /** The held uses because of which a request for this use is rejected. */
  public static Set<Use> rejectedBy(Use wanted) {
    return switch (wanted) {
      case BACKUP -> Set.of(BACKUP, RESTORE, RESTORE_IN_PLACE);
      // A restore in place would take the writes of a revert for those of clients.
      case RESTORE_IN_PLACE, TENANT_PURGE ->
          Set.of(BACKUP, RESTORE, RESTORE_IN_PLACE, REVERT, YIELDING_REVERT);
      case REVERT, YIELDING_REVERT -> Set.of(RESTORE, RESTORE_IN_PLACE, REVERT, YIELDING_REVERT);
      case MOVE, GROUP_REMOVAL -> Set.of(MOVE, GROUP_REMOVAL);
      case TENANT_CHANGE -> Set.of(RESTORE, RESTORE_IN_PLACE);
      case MEMBER_CHANGE -> Set.of(MEMBER_CHANGE);
      case ROLLING_RESTART -> Set.of(ROLLING_RESTART);
      case NODE_REMOVAL -> Set.of(NODE_ACCESS);
      default -> Set.of();
    };
  }

  /** The held uses whose end a step with this use waits for. */
  public static Set<Use> waitsFor(Use wanted) {
    return switch (wanted) {
      case HANDOVER -> Set.of(BACKUP, RESTORE, RESTORE_IN_PLACE, REVERT);
      case SCHEDULED_BACKUP, YIELDING_REVERT -> Set.of(HANDOVER);
      case GROUP_DELETION -> Set.of(MEMBER_CHANGE, GROUP_ACCESS);
      default -> Set.of();
    };
  }

  public static boolean isRejected(Claim wanted, Claim held) {
    return rejectedBy(wanted.use()).contains(held.use()) && overlap(wanted, held);
  }

  public static boolean waits(Claim wanted, Claim held) {
    return waitsFor(wanted.use()).contains(held.use()) && overlap(wanted, held);
  }

  /** Backups of single tenants don't count against a claim on all: there may always be one. */
  private static boolean overlap(Claim wanted, Claim held) {
    return held.includes(wanted) || (wanted.includes(held) && held.use() != BACKUP);
  }
}
