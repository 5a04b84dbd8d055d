package io.quorate.model.catalog;

import io.quorate.internal.v1.ArchivedMove;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MoveWorkOrBuilder;
import io.quorate.internal.v1.ShardMove;
import java.util.Optional;

/**
 * The stored and sent form of the decisions about moves. One message, {@link MoveDecision}, has
 * several meanings, and zeros tell them apart. No other class reads or writes its fields. Pure.
 *
 * <pre>
 * in a job or a command, without an epoch            MoveOutcome.Aborted
 * in a job or a command, without a target revision   MoveOutcome.Forced
 * in a job or a command, with both                   MoveOutcome.Committed
 * in the event "commit", or in an archived move      VerifiedCopy
 * in the event "remove_group", or in an archived     the end of a removed group's archive,
 *   move without a target                              as the source's point
 * </pre>
 */
public final class MoveCodec {
  /** What a repair knows of the copy of a move that the catalog has lost. */
  public static final VerifiedCopy UNKNOWN_COPY = copy(MoveDecision.getDefaultInstance());

  private MoveCodec() {}

  /** The outcome of a job's current move; empty while it is undecided. */
  public static Optional<MoveOutcome> outcome(MoveWorkOrBuilder work) {
    return work.hasDecision() ? Optional.of(outcome(work.getDecision())) : Optional.empty();
  }

  /** The outcome that a command applies, if any. An abort means the same in both of its fields. */
  public static Optional<MoveOutcome> outcome(MoveCommand command) {
    return switch (command.getStepCase()) {
      case RESOLVE_SOURCE -> Optional.of(outcome(command.getResolveSource()));
      case RESOLVE_TARGET -> Optional.of(outcome(command.getResolveTarget()));
      default -> Optional.empty();
    };
  }

  public static MoveOutcome outcome(MoveDecision decision) {
    if (decision.getEpoch() == 0) {
      return new MoveOutcome.Aborted(decision.getRevisionFloor());
    }
    return decision.getTargetRevision() == 0
        ? new MoveOutcome.Forced(decision.getEpoch(), copy(decision))
        : new MoveOutcome.Committed(decision.getEpoch(), copy(decision));
  }

  public static VerifiedCopy copy(MoveDecision decision) {
    return new VerifiedCopy(
        archiveEnd(decision),
        point(decision.getTargetRevision(), decision.getTargetHistoryId()),
        decision.getKeys(),
        decision.getBytes(),
        decision.getLastCommit());
  }

  public static HistoryPoint archiveEnd(MoveDecision decision) {
    return point(decision.getSourceRevision(), decision.getSourceHistoryId());
  }

  public static ArchivedEvent event(ArchivedMove archived) {
    ShardMove move = archived.getMove();
    return move.getTarget().isEmpty()
        ? new ArchivedEvent.GroupRemoved(move.getSource(), archiveEnd(archived.getDecision()))
        : new ArchivedEvent.Moved(move, copy(archived.getDecision()), archived.getEmptiesSource());
  }

  public static HistoryPoint point(long revision, long historyId) {
    return HistoryPoint.newBuilder().setRevision(revision).setHistoryId(historyId).build();
  }

  public static MoveDecision encode(MoveOutcome outcome) {
    if (outcome instanceof MoveOutcome.Rerouted rerouted) {
      MoveDecision.Builder decision =
          encode(rerouted.copy()).toBuilder().setEpoch(rerouted.epoch());
      return (outcome instanceof MoveOutcome.Forced ? decision.clearTargetRevision() : decision)
          .build();
    }
    return MoveDecision.newBuilder()
        .setRevisionFloor(((MoveOutcome.Aborted) outcome).revisionFloor())
        .build();
  }

  /** Makes a command abort its move, in whichever of the two groups applies it. */
  public static MoveCommand.Builder abortEitherSide(
      MoveCommand.Builder command, long revisionFloor) {
    return command.setResolveTarget(encode(new MoveOutcome.Aborted(revisionFloor)));
  }

  public static MoveDecision encode(VerifiedCopy copy) {
    return encodeArchiveEnd(copy.frozenAt()).toBuilder()
        .setTargetRevision(copy.sealedAt().getRevision())
        .setTargetHistoryId(copy.sealedAt().getHistoryId())
        .setKeys(copy.keys())
        .setBytes(copy.bytes())
        .setLastCommit(copy.lastCommit())
        .build();
  }

  public static ArchivedMove encode(ArchivedEvent event, long atMs) {
    ArchivedMove.Builder archived = ArchivedMove.newBuilder().setAtMs(atMs);
    if (event instanceof ArchivedEvent.Moved moved) {
      archived.setMove(moved.move()).setDecision(encode(moved.copy()));
      archived.setEmptiesSource(moved.emptiesSource());
    } else if (event instanceof ArchivedEvent.GroupRemoved removed) {
      archived.setMove(ShardMove.newBuilder().setSource(removed.groupId()));
      archived.setDecision(encodeArchiveEnd(removed.archiveEnd()));
    }
    return archived.build();
  }

  public static MoveDecision encodeArchiveEnd(HistoryPoint end) {
    return MoveDecision.newBuilder()
        .setSourceRevision(end.getRevision())
        .setSourceHistoryId(end.getHistoryId())
        .build();
  }
}
