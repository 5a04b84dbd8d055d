package io.quorate.cli.etcd.migrate;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The content of a migration's state file.
 *
 * @param revision the tenant has all changes up to this revision of the source; 0 if the copy must
 *     begin again
 * @param raftIndex a commit index that the source has had
 * @param cursor while copying, the first key that is not copied yet, in base64
 * @param fence the fence that may be raised; null before the switch
 */
record MigrationState(
    int format,
    Parties parties,
    Phase phase,
    long revision,
    long raftIndex,
    String cursor,
    @Nullable Fence fence) {

  static final int FORMAT = 1;

  /** The steps of a migration. Each is saved before its first effect. */
  enum Phase {
    /** The tenant may lack the marker, or have the leases of a switch that was undone. */
    STARTING,
    COPYING,
    FOLLOWING,
    /** Another client has written to the tenant, so only {@code --repair} continues. */
    DIVERGED,
    /** The tenant may have leases, and the source may be fenced. */
    SWITCHING,
    /** The tenant belongs to its clients, and is never written again. */
    READY,
    /** A run without the operator's command has reported the switch, so clients may have moved. */
    REPORTED,
    /** The operator's command has succeeded too. */
    SWITCHED
  }

  /**
   * What a migration connects.
   *
   * @param floor all revisions of the tenant's keys are above this one
   */
  record Parties(
      String id, String clusterId, String prefix, String tenant, String dataId, long floor) {
    Parties {
      for (String part : new String[] {id, clusterId, prefix, tenant, dataId}) {
        Objects.requireNonNull(part);
      }
    }
  }

  MigrationState {
    Objects.requireNonNull(parties);
    Objects.requireNonNull(phase);
    if (format != FORMAT
        || revision < 0
        || !cursor.matches("[A-Za-z0-9+/=]*")
        || (fence == null) != (phase.compareTo(Phase.SWITCHING) < 0)) {
      throw new IllegalArgumentException("not the state of a migration");
    }
  }

  boolean hasSwitched() {
    return phase.compareTo(Phase.READY) >= 0;
  }

  MigrationState in(Phase next, @Nullable Fence nextFence) {
    return new MigrationState(format, parties, next, revision, raftIndex, cursor, nextFence);
  }

  MigrationState at(long nextRevision, long nextRaftIndex, String nextCursor) {
    return new MigrationState(
        format, parties, phase, nextRevision, nextRaftIndex, nextCursor, fence);
  }
}
