package io.quorate.model.catalog;

import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.ShardMove;

/**
 * An event in the archive of {@code meta} that leads a restore from one group's archive to the
 * next. {@link MoveCodec} has the stored form.
 */
public sealed interface ArchivedEvent {
  /**
   * A committed move.
   *
   * @param emptiesSource whether the tenant has no shards left in the source
   */
  record Moved(ShardMove move, VerifiedCopy copy, boolean emptiesSource) implements ArchivedEvent {}

  /**
   * The removal of a group.
   *
   * @param archiveEnd how far the group's archive is known to reach
   */
  record GroupRemoved(String groupId, HistoryPoint archiveEnd) implements ArchivedEvent {}
}
