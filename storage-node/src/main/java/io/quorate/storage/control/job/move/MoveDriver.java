package io.quorate.storage.control.job.move;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MovePage;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardMove;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.catalog.MovePhases;
import io.quorate.model.catalog.VerifiedCopy;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeSpan;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.data.apply.handover.MoveRun;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes one move through its phases. It only caches what the groups and the catalog have stored, so
 * a new driver can take over at any time, even while an old one still runs. It has no threads, and
 * takes one step at a time.
 */
public final class MoveDriver {
  private static final long CALL_MS = 10_000;

  /** How often the source waits for the tenant's transactions before the copy is given up. */
  static final int MAX_DRAINS = 5;

  /**
   * A move that neither copies nor catches up for this long is aborted, because it holds the
   * source's history.
   */
  private static final long STALLED_MS = 120_000;

  /** A complete copy waits this long for the tenant's other jobs, for the same reason. */
  static final long WAITING_MS = TimeUnit.MINUTES.toMillis(10);

  /** A backlog counts as shrinking when it has lost a fiftieth, so catching up has a bound. */
  private static final long LEAST_GAIN_DIVISOR = 50;

  /** The cluster, as a driver uses it. */
  public interface Ports {
    /** Calls a group's leader; completes or fails within the timeout. */
    CompletionStage<MoveReply> call(MoveCall call, long timeoutMs);

    /** Passes an event to the catalog, and returns the job's work after it. */
    CompletionStage<MoveWork> record(MoveEvent event);

    long monotonicMs();
  }

  /** When the caller is to take the next step. */
  public enum Pace {
    AT_ONCE,
    /** The step was bulk work, which may give way to requests. */
    THROTTLED,
    /** The move waits until it may pause the tenant. */
    LATER,
    /** The move has ended. */
    NEVER
  }

  private final Ports ports;
  private final ShardMove move;
  private final MoveWaits waits = new MoveWaits();
  private int drains;
  private @Nullable MoveOutcome outcome;
  private @Nullable String abortReason;

  // The last replies; null if a call has failed since.
  private @Nullable MoveStatus source;
  private @Nullable MoveStatus target;
  private boolean isCaughtUp;

  /** When the copy first caught up. */
  private OptionalLong caughtUpMs = OptionalLong.empty();

  private long progressMs;

  /** The number of revisions that were left to copy at the last progress. */
  private long backlog = Long.MAX_VALUE;

  /** When the source may have frozen. */
  private OptionalLong pausedMs = OptionalLong.empty();

  private long pauseMs;

  public MoveDriver(Ports ports, ShardMove move) {
    this.ports = ports;
    this.move = move;
    this.progressMs = ports.monotonicMs();
  }

  /**
   * Takes the next step. After a failure, the caller waits briefly and continues.
   *
   * @param work from the caller's newest catalog, which may be stale
   * @param mayPause false while another job depends on the tenant's routes
   */
  public CompletionStage<Pace> step(MoveWork work, boolean mayPause) {
    learn(work);
    return (outcome == null ? prepare(mayPause) : complete(outcome))
        .whenComplete((pace, error) -> {
          if (error != null) {
            failed(GrpcFailure.unwrap(error));
          }
        });
  }

  /** Whether only the handover is left, which takes moments once no other job prevents it. */
  boolean isReadyToHandOver() {
    return caughtUpMs.isPresent() && outcome == null && abortReason == null;
  }

  private void learn(MoveWork work) {
    // A decision changes only once, and only if the target has lost its copy.
    MoveOutcome known = MoveCodec.outcome(work).orElse(null);
    boolean isNewer =
        outcome == null
            || (outcome instanceof MoveOutcome.Committed
                && !(known instanceof MoveOutcome.Committed));
    if (isNewer && known != null && work.getCurrent().equals(move)) {
      outcome = known;
      source = null;
      target = null;
    }
  }

  private void failed(Throwable error) {
    source = null;
    target = null;
    isCaughtUp = false;
    boolean isFinal = error instanceof QuorateException known && known.code() == ErrorCode.CONFLICT;
    if (abortReason == null && (isFinal || pausedMs.isPresent() || isStalled())) {
      abortReason = error instanceof QuorateException known ? known.detail() : error.toString();
    }
  }

  private boolean isStalled() {
    return ports.monotonicMs() - progressMs > STALLED_MS;
  }

  private CompletionStage<Pace> prepare(boolean mayPause) {
    if (abortReason != null) {
      return record(MoveEvent.newBuilder().setAbort(abortReason));
    } else if (source == null) {
      return send(move.getSource(), MoveCommand.newBuilder().setBeginExport(true))
          .thenApply(this::sourceReplied);
    } else if (target == null) {
      return prepareTarget(MoveCommand.newBuilder().setBeginImport(true));
    }
    boolean isFrozen = source.getPhase() == MovePhase.MOVE_PHASE_FROZEN;
    if (target.getPhase() == MovePhase.MOVE_PHASE_SEALED) {
      return isFrozen && source.getRevision() < target.getRevision()
          ? commit(source, target)
          : record(MoveEvent.newBuilder().setAbort("the source group is not frozen"));
    } else if (isCaughtUp && mayPause && !isFrozen) {
      return freeze();
    }
    return copy(target.getCursor(), mayPause || isFrozen);
  }

  private CompletionStage<Pace> freeze() {
    pausedMs = OptionalLong.of(ports.monotonicMs());
    return call(move.getSource(), MoveCommand.newBuilder().setFreeze(true))
        .thenApply(reply -> {
          if (!reply.getHasTransactions() || ++drains >= MAX_DRAINS) {
            return sourceReplied(statusIn(reply, move.getSource()));
          }
          // Nothing is paused, so the copy is kept. The transactions that waited run meanwhile.
          pausedMs = OptionalLong.empty();
          isCaughtUp = false;
          return Pace.LATER;
        });
  }

  private Pace sourceReplied(MoveStatus status) {
    source = require(status, move.getSource(), MovePhases::isSource);
    if (status.getPhase() != MovePhase.MOVE_PHASE_FROZEN) {
      // The source ignores a freeze while the tenant has open transactions there.
      pausedMs = OptionalLong.empty();
    } else if (pausedMs.isEmpty()) {
      pausedMs = OptionalLong.of(ports.monotonicMs());
    }
    return Pace.AT_ONCE;
  }

  private CompletionStage<Pace> prepareTarget(MoveCommand.Builder command) {
    return send(move.getTarget(), command)
        .thenApply(status -> {
          target = require(status, move.getTarget(), MovePhases::isStaging);
          return Pace.AT_ONCE;
        });
  }

  private MoveStatus require(MoveStatus status, String groupId, Predicate<MovePhase> isExpected) {
    if (status.getPhase() == MovePhase.MOVE_PHASE_MISMATCHED) {
      throw ErrorCode.CONFLICT.error("the copy in group " + groupId + " differs from the source");
    } else if (status.getHistoryLost()) {
      throw ErrorCode.CONFLICT.error("group " + groupId + " was recovered during the handover");
    } else if (status.getMove().getMoveId() != move.getMoveId()
        || !isExpected.test(status.getPhase())) {
      throw ErrorCode.CONFLICT.error("group " + groupId + " has ended the move");
    }
    return status;
  }

  private CompletionStage<Pace> copy(ByteString cursor, boolean mayPause) {
    MoveCall.Builder export =
        MoveCall.newBuilder()
            .setExport(MoveCall.Export.newBuilder().setMove(move).setCursor(cursor));
    return call(move.getSource(), export)
        .thenCompose(reply ->
            prepareTarget(MoveCommand.newBuilder().setStage(reply.getPage()))
                .thenApply(staged -> copied(reply, mayPause)));
  }

  /** A full disk does not end the copy itself, which may be meant to relieve that disk. */
  private void limitWaiting(boolean isSourceDiskFull) {
    if (isSourceDiskFull) {
      abortReason =
          "the handover waits for another job of the tenant, and the disk of group %s is too full to keep the history meanwhile"
              .formatted(move.getSource());
    } else if (ports.monotonicMs() - caughtUpMs.orElseThrow() > WAITING_MS) {
      abortReason =
          "the handover has waited for %s for the tenant's backups, restores or reverts"
              .formatted(TimeSpan.text(WAITING_MS));
    }
  }

  private Pace copied(MoveReply reply, boolean mayPause) {
    MovePage page = reply.getPage();
    isCaughtUp = page.getCaughtUp();
    if (isCaughtUp && caughtUpMs.isEmpty()) {
      caughtUpMs = OptionalLong.of(ports.monotonicMs());
    }
    if (caughtUpMs.isPresent() && !mayPause) {
      limitWaiting(reply.getDiskFull());
    }
    if (page.getInitial() || isCaughtUp) {
      progressMs = ports.monotonicMs();
      backlog = Long.MAX_VALUE;
    } else if (page.getBacklog() < backlog - backlog / LEAST_GAIN_DIVISOR) {
      progressMs = ports.monotonicMs();
      backlog = page.getBacklog();
    } else if (isStalled()) {
      abortReason =
          "the shards change faster than they are copied; move fewer at a time, or lower the tenant's rate limit";
    }
    if (page.getInitial()) {
      return Pace.THROTTLED;
    }
    return isCaughtUp && !mayPause ? Pace.LATER : Pace.AT_ONCE;
  }

  private CompletionStage<Pace> commit(MoveStatus frozen, MoveStatus sealed) {
    VerifiedCopy copy =
        new VerifiedCopy(
            MoveCodec.point(frozen.getRevision(), frozen.getHistoryId()),
            MoveCodec.point(sealed.getRevision(), sealed.getHistoryId()),
            sealed.getKeys(),
            sealed.getBytes(),
            Math.max(frozen.getLastCommit(), sealed.getLastCommit()));
    return record(MoveEvent.newBuilder().setCommit(MoveCodec.encode(copy)));
  }

  private CompletionStage<Pace> complete(MoveOutcome decided) {
    if (source == null || target == null) {
      return resolve(decided);
    }
    MoveCommand.Builder clean = MoveCommand.newBuilder().setClean(true);
    if (!isDone(target)) {
      return send(move.getTarget(), clean)
          .thenApply(status -> {
            target = requireResolved(status);
            return Pace.THROTTLED;
          });
    } else if (!isDone(source)) {
      return send(move.getSource(), clean)
          .thenApply(status -> {
            source = requireResolved(status);
            return Pace.THROTTLED;
          });
    }
    // A recovery may have set the target back while the source deleted its rows.
    return resolve(decided)
        .thenCompose(checked ->
            source != null && target != null && isDone(source) && isDone(target)
                ? record(
                    MoveEvent.newBuilder()
                        .setCleaned(true)
                        .setPauseMs((int) Math.min(Integer.MAX_VALUE, pauseMs)))
                : CompletableFuture.completedStage(Pace.AT_ONCE));
  }

  private MoveStatus requireResolved(MoveStatus status) {
    if (!isResolved(status)) {
      throw ErrorCode.UNAVAILABLE.error("a recovery has lost the decision of the move");
    }
    return status;
  }

  private boolean isResolved(MoveStatus status) {
    return isDone(status) || MovePhases.isCleaning(status.getPhase());
  }

  private boolean isDone(MoveStatus status) {
    return status.getPhase() == MovePhase.MOVE_PHASE_DONE
        || status.getMove().getMoveId() > move.getMoveId();
  }

  /**
   * The source gives its rows up only after the target owns them, so they survive a loss of the
   * catalog. After an abort, neither group waits for the other, which may be down.
   */
  private CompletionStage<Pace> resolve(MoveOutcome decided) {
    MoveCommand.Builder release =
        MoveCommand.newBuilder().setResolveSource(MoveCodec.encode(decided));
    CompletionStage<MoveStatus> atTarget =
        send(
            move.getTarget(), MoveCommand.newBuilder().setResolveTarget(MoveCodec.encode(decided)));
    if (decided instanceof MoveOutcome.Aborted) {
      return send(move.getSource(), release).thenCombine(atTarget, this::resolved);
    }
    return atTarget.thenCompose(ofTarget ->
        ofTarget.getPhase() == MovePhase.MOVE_PHASE_MISMATCHED
            ? reportLostCopy()
            : send(move.getSource(), release).thenApply(ofSource -> resolved(ofSource, ofTarget)));
  }

  private Pace resolved(MoveStatus ofSource, MoveStatus ofTarget) {
    source = ofSource;
    target = ofTarget;
    pausedMs.ifPresent(since -> pauseMs = ports.monotonicMs() - since);
    pausedMs = OptionalLong.empty();
    return Pace.AT_ONCE;
  }

  /**
   * The route returns to the source, unless that has released the shards in this move. A source
   * that was set back to an earlier move may lack them, and the repair then routes them again.
   */
  private CompletionStage<Pace> reportLostCopy() {
    MoveCommand.Builder probe = MoveCommand.newBuilder().setMove(move).setBeginExport(true);
    return call(move.getSource(), MoveCall.newBuilder().setCommand(probe))
        .thenApply(MoveReply::getStatus)
        .thenCompose(ofSource ->
            record(
                ofSource.getMove().getMoveId() >= move.getMoveId() && isResolved(ofSource)
                    ? MoveEvent.newBuilder().setLoseCopy(true)
                    : MoveEvent.newBuilder().setTakeBack(true)));
  }

  private CompletionStage<Pace> record(MoveEvent.Builder event) {
    return ports
        .record(event.setMoveId(move.getMoveId()).build())
        .thenApply(work -> {
          learn(work);
          return work.getCurrent().equals(move) ? Pace.AT_ONCE : Pace.NEVER;
        });
  }

  private CompletionStage<MoveStatus> send(String groupId, MoveCommand.Builder command) {
    return call(groupId, command).thenApply(reply -> statusIn(reply, groupId));
  }

  private MoveStatus statusIn(MoveReply reply, String groupId) {
    if (reply.getHasTransactions()) {
      throw MoveWaits.notDrained(groupId);
    } else if (reply.getStatus().getMove().getMoveId() < move.getMoveId()) {
      throw ErrorCode.UNAVAILABLE.error(
          "group " + groupId + " has not applied the tenant's current routes");
    }
    return reply.getStatus();
  }

  private CompletionStage<MoveReply> call(String groupId, MoveCommand.Builder command) {
    return call(groupId, MoveCall.newBuilder().setCommand(command.setMove(move)));
  }

  private CompletionStage<MoveReply> call(String groupId, MoveCall.Builder call) {
    boolean isDraining = MoveRun.pauses(call.getCommand());
    call.setGroupId(groupId).setDrainMs(isDraining ? waits.drainMs() : 0);
    long startMs = ports.monotonicMs();
    return ports
        .call(call.build(), pausedMs.isPresent() ? waits.pausedCallMs(isDraining) : CALL_MS)
        .thenApply(reply -> {
          if (!isDraining) {
            waits.replied(ports.monotonicMs() - startMs);
          }
          return reply;
        });
  }
}
