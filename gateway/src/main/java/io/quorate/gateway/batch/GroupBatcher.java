package io.quorate.gateway.batch;

import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.routing.CurrentRouting;
import io.quorate.gateway.trace.BatchTiming;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.model.routing.GroupRoute;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.NodeTimes;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.grpc.GroupLeader;
import io.quorate.proto.grpc.NearestReplica;
import io.quorate.runtime.fair.WorkEstimates;
import io.quorate.runtime.pipeline.Pipeline;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Batches the operations of one kind that one event loop has for one group. Batches in flight are
 * bounded, which is the backpressure: meanwhile operations queue for the next batch, so batches
 * size themselves. {@link BatchCoalescer} decides when to linger for a larger one. Over a slow
 * link, a {@link Pipeline} spaces several batches instead. The queue is fair between tenants: one
 * with little pending goes with the next frame.
 *
 * <p>Retries: a frame that was certainly not applied returns to the front of the queue, in order,
 * and goes to the presumed leader after a backoff. If it may have been applied, its writes without
 * a request id wait until {@link FrameTags} knows their outcomes. Nothing waits past its deadline,
 * so a group without a leader delays only its own callers.
 *
 * <p>An operation that must wait at the leader, for a lock or for a two-phase commit, is sent in a
 * frame of its own, which does not count as a batch in flight. So it delays no other operation.
 *
 * <p>A batcher of one tenant has what {@link GroupSharing} keeps out of the common frames.
 *
 * <p>On its event loop only.
 */
final class GroupBatcher<O, R> {
  /** Dependencies shared by the batchers of one event loop. */
  record Shared(
      CurrentRouting routing,
      NodeClient nodes,
      LoopTimer timer,
      BatchLimits limits,
      GatewayMetrics metrics,
      SlowLog slow,
      Traces traces,
      WorkEstimates estimates,
      BatchCoalescer writes,
      BatchCoalescer reads) {
    /** Scans and large values are slow, so they get their own coalescer: gets must not wait. */
    private BatchCoalescer coalescer(BatchType.Traits traits) {
      if (traits.isAlone() || traits.isLarge()) {
        return new BatchCoalescer();
      }
      return traits.writes() ? writes : reads;
    }
  }

  /** Takes over operations whose route may have changed. */
  interface Rerouter<O, R> {
    /** Backs off to let a newer catalog arrive, then resubmits the operations. */
    void reroute(List<PendingOperation<O, R>> operations, int attempt);

    /** Submits an operation by the newest routes. */
    void resubmit(PendingOperation<O, R> pending);
  }

  private record Frame<O, R>(
      String nodeId,
      List<PendingOperation<O, R>> operations,
      long sinceNanos,
      long queuedNanos,
      long sentNanos,
      long work,
      boolean waits,
      @Nullable FrameTag tag) {
    Frame<O, R> with(List<PendingOperation<O, R>> some) {
      return new Frame<>(nodeId, some, sinceNanos, queuedNanos, sentNanos, work, waits, tag);
    }

    /** The time until the earliest deadline of its operations. */
    long leastLeftNanos(long now) {
      return operations.stream().mapToLong(each -> each.deadlineNanos - now).min().orElse(0);
    }
  }

  private static final long LEAST_ATTEMPT_NANOS = 50_000_000;

  /**
   * For this many attempts, which take about as long as an election, the backoff stays at a low
   * step. Its last pause adds to the gap that clients see after a leader has failed.
   */
  private static final int ELECTION_ATTEMPTS = 40;

  private static final int ELECTION_BACKOFF_STEP = 4;

  private final BatchType<O, R> type;
  private final BatchType.Traits traits;
  private final Shared shared;
  private final LoopTimer timer;
  private final GroupLeader leader;
  private final GroupSharing sharing;
  private final GroupDelay delay;
  private final FrameTags tags;
  private final Pipeline pipeline = new Pipeline();
  private final boolean isOfOneTenant;
  private final ResponseSizes responseSizes;
  private final Rerouter<O, R> rerouter;
  private final BatchQueue<O, R> queue;
  private final NearestReplica nearest;
  private final Set<Frame<O, R>> inFlight = new LinkedHashSet<>();

  /**
   * The frames that wait at the leader, or for their outcomes. {@link TenantLoad} bounds their
   * number.
   */
  private final Set<Frame<O, R>> waiting = new LinkedHashSet<>();

  private final BatchCoalescer.Member coalescer;
  private GroupRoute group;
  private int reportedWaiting;
  private int attempt;
  private long lastFrameNanos;
  private long workInFlight;
  private boolean pumpDue;
  private boolean pausing;
  private boolean backingOff;
  private @Nullable QuorateException lastFailure;

  /** Whether a member has denied that it leads, and only unreachable members were tried since. */
  private boolean isLeaderless;

  GroupBatcher(
      GroupRoute group,
      BatchType<O, R> type,
      Shared shared,
      GroupLeader leader,
      NearestReplica nearest,
      GroupSharing sharing,
      GroupDelay delay,
      FrameTags tags,
      boolean isOfOneTenant,
      ResponseSizes responseSizes,
      Rerouter<O, R> rerouter) {
    this.group = group;
    this.type = type;
    this.traits = type.traits();
    this.shared = shared;
    this.timer = shared.timer();
    this.leader = leader;
    this.nearest = nearest;
    this.sharing = sharing;
    this.delay = delay;
    this.tags = tags;
    this.isOfOneTenant = isOfOneTenant;
    this.responseSizes = responseSizes;
    this.rerouter = rerouter;
    this.coalescer =
        (isOfOneTenant ? new BatchCoalescer() : shared.coalescer(traits)).join(this::pumpSoon);
    this.queue = new BatchQueue<>(shared.limits(), coalescer);
  }

  /** Queues an operation that the newest routing table routes to this group. */
  void submit(GroupRoute route, PendingOperation<O, R> pending) {
    group = route;
    pending.queuedNanos = timer.nanoTime();
    if (pending.spansGroups) {
      sendWaiting(pending);
      return;
    }
    for (PendingOperation<O, R> shed : queue.add(pending)) {
      shared.metrics().queueRefused(traits.queueKind());
      shed.fail(
          ErrorCode.OVERLOADED,
          "the request queue for group " + group.groupId() + " is full; retry later");
    }
    pumpSoon();
  }

  boolean idle() {
    return queue.size() == 0 && inFlight.isEmpty() && waiting.isEmpty();
  }

  /** Whether it belongs to a tenant that has nothing pending. */
  boolean isDisposable() {
    return isOfOneTenant && idle() && reportedWaiting == 0;
  }

  /** Releases an idle batcher. */
  void close() {
    coalescer.leave();
  }

  /** Fails queued and in-flight operations past their deadline, and reports the queue depth. */
  void sweep(long nowNanos) {
    // Dequeue first, then fail: a completion handler may resubmit at once.
    queue.takeOverdue(nowNanos).forEach(this::expire);
    for (Frame<O, R> frame : Stream.concat(inFlight.stream(), waiting.stream()).toList()) {
      for (PendingOperation<O, R> pending : frame.operations()) {
        if (pending.overdue(nowNanos)) {
          pending.fail(
              traits.writes() ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.DEADLINE_EXCEEDED,
              "group " + group.groupId() + " did not respond in time");
        }
      }
    }
    shared.metrics().queued(traits.queueKind(), queue.size() - reportedWaiting);
    reportedWaiting = queue.size();
  }

  private void expire(PendingOperation<O, R> pending) {
    QuorateException failure = lastFailure;
    if (failure == null || failure.code() == ErrorCode.OVERLOADED) {
      pending.fail(
          ErrorCode.OVERLOADED,
          "the request timed out in the queue for group "
              + group.groupId()
              + " and was not sent; retry later");
    } else if (failure.code().fate() == ErrorCode.Fate.UNKNOWN && !traits.writes()) {
      pending.fail(
          ErrorCode.DEADLINE_EXCEEDED, "group " + group.groupId() + ": " + failure.detail());
    } else if (isLeaderless) {
      pending.fail(
          ErrorCode.UNAVAILABLE,
          "group "
              + group.groupId()
              + " has no quorum, or no leader that this gateway reaches"
              + (failure.code() == ErrorCode.NOT_LEADER ? "" : " (" + failure.detail() + ")")
              + "; retry later");
    } else {
      pending.fail(ErrorCode.UNAVAILABLE, "group " + group.groupId() + ": " + failure.detail());
    }
  }

  /** Sends after the current event loop task, so requests that arrived together share a batch. */
  private void pumpSoon() {
    if (!pumpDue && maySend()) {
      pumpDue = true;
      timer.soon(this::pump);
    }
  }

  private boolean maySend() {
    if (backingOff || queue.size() == 0) {
      return false;
    }
    int depth = Pipeline.depth(tripNanos());
    return inFlight.isEmpty()
        || hasSlotForFullFrame(depth)
        || (inFlight.size() < depth && workInFlight < GroupSharing.ALONE_FRAME_WORK);
  }

  /** A frame that is full, or of a large type, would gain nothing by waiting. */
  private boolean hasSlotForFullFrame(int depth) {
    return inFlight.size() < traits.maxFullInFlight(depth)
        && (traits.isLarge() || queue.size() >= traits.maxOperations());
  }

  /** After a failure, nothing is pipelined, so that few writes can get an unknown outcome. */
  private long tripNanos() {
    return lastFailure == null ? delay.nanos(traits.anyReplica()) : 0;
  }

  private void pump() {
    pumpDue = false;
    while (maySend() && !pause()) {
      List<PendingOperation<O, R>> taken =
          queue.take(
              traits.maxOperations(),
              sharing.frameWork(isOfOneTenant),
              operation -> type.estimate(shared.estimates(), operation));
      shedLate(taken);
      List<PendingOperation<O, R>> operations =
          WriteOrder.sendable(taken, timer, rerouter::resubmit);
      if (!operations.isEmpty()) {
        send(operations);
      }
    }
  }

  /**
   * Rejects what has spent most of its time in the queue, and would probably miss its deadline.
   * Under overload, the group would otherwise work only for callers that have given up.
   */
  private void shedLate(List<PendingOperation<O, R>> taken) {
    long now = timer.nanoTime();
    for (PendingOperation<O, R> pending : taken) {
      if (pending.deadlineNanos - now < Math.min(3 * lastFrameNanos, now - pending.queuedNanos)) {
        expire(pending);
      }
    }
    taken.removeIf(PendingOperation::done);
  }

  /** Whether to linger; if so, a timer triggers the send. */
  private boolean pause() {
    long nanos = pauseNanos();
    if (nanos > 0 && !pausing) {
      pausing = true;
      timer.scheduleNanos(
          nanos,
          () -> {
            pausing = false;
            pumpSoon();
          });
    }
    return nanos > 0;
  }

  private long pauseNanos() {
    long tripNanos = tripNanos();
    int depth = Pipeline.depth(tripNanos);
    if (depth > 1) {
      return hasSlotForFullFrame(depth)
          ? 0
          : pipeline.waitNanos(inFlight.size(), tripNanos, timer.nanoTime());
    }
    return traits.isAlone() || isOfOneTenant ? 0 : coalescer.pauseNanos(timer.nanoTime());
  }

  private void send(List<PendingOperation<O, R>> operations) {
    long now = timer.nanoTime();
    long since = operations.get(0).sinceNanos;
    long queued = operations.get(0).queuedNanos;
    long latest = operations.get(0).deadlineNanos;
    long work = 0;
    for (PendingOperation<O, R> pending : operations) {
      work += pending.work;
      since = Math.min(since, pending.sinceNanos);
      queued = Math.min(queued, pending.queuedNanos);
      latest = Math.max(latest, pending.deadlineNanos);
    }
    Frame<O, R> frame =
        new Frame<>(
            target(now),
            operations,
            since,
            queued,
            now,
            work,
            false,
            traits.writes() ? tags.next() : null);
    workInFlight += work;
    pipeline.sent(now);
    inFlight.add(frame);
    coalescer.sent(operations.size());
    Buffer bytes = type.encode(group.groupId(), operations, shared.routing().table(), frame.tag());
    shared.metrics().batch(traits.batchKind(), operations.size(), bytes.length());
    shared
        .metrics()
        .queueWaits()
        .add(frame.nodeId(), group.groupId(), operations, p -> p.tenantId, p -> p.queuedNanos, now);
    long timeoutMs = Math.max(1, (latest - now) / 1_000_000);
    if (isOfOneTenant) {
      // Each caller must learn in time that nothing was applied.
      long leftMs = frame.leastLeftNanos(now) / 1_000_000;
      bytes =
          Buffer.buffer(
                  WriteFrames.writePatience((int) Math.max(1, leftMs / 2), new ByteWriter(8))
                      .toByteArray())
              .appendBuffer(bytes);
    }
    Future<Buffer> call =
        traits.isLarge() || (isOfOneTenant && !traits.writes())
            ? shared.nodes().callAside(frame.nodeId(), traits.method(), bytes, timeoutMs)
            : shared.nodes().call(frame.nodeId(), traits.method(), bytes, timeoutMs);
    call.onComplete(response -> completed(frame, response.result(), response.cause()));
  }

  /** The wait ends before the deadline, so that the caller learns that nothing was applied. */
  private void sendWaiting(PendingOperation<O, R> pending) {
    if (pending.done()
        || WriteOrder.sendable(List.of(pending), timer, this::sendWaiting).isEmpty()) {
      return;
    }
    // Such a write takes several log entries, or several groups, so no tag could find its outcome.
    if (pending.mayHaveOwnId) {
      pending.operation = type.withOwnId(pending.operation);
    }
    long now = timer.nanoTime();
    int leftMs = (int) Math.max(1, (pending.deadlineNanos - now) / 1_000_000);
    Frame<O, R> frame =
        new Frame<>(
            target(now),
            List.of(pending),
            pending.sinceNanos,
            pending.queuedNanos,
            now,
            pending.work,
            true,
            null);
    waiting.add(frame);
    Buffer bytes =
        Buffer.buffer(
                WriteFrames.writeWait(Math.max(1, leftMs * 3 / 4), new ByteWriter(8)).toByteArray())
            .appendBuffer(
                type.encode(group.groupId(), frame.operations(), shared.routing().table(), null));
    shared
        .nodes()
        .call(frame.nodeId(), traits.method(), bytes, leftMs)
        .onComplete(response -> completed(frame, response.result(), response.cause()));
  }

  /** Whether the group has rejected an operation only because a shared frame must not wait. */
  private static boolean mustWait(Frame<?, ?> frame, @Nullable ErrorCode refusal) {
    return !frame.waits()
        && (refusal == ErrorCode.KEY_LOCKED || refusal == ErrorCode.CROSS_SHARD_TXN);
  }

  /** A late wait would end so close to the deadline that a slow reply makes the outcome unknown. */
  private boolean mayWaitAgain(PendingOperation<O, R> pending) {
    long timeoutNanos = pending.deadlineNanos - pending.sinceNanos;
    return pending.deadlineNanos - timer.nanoTime()
        > Math.max(LEAST_ATTEMPT_NANOS, timeoutNanos / 3);
  }

  private String target(long now) {
    if (!traits.anyReplica()) {
      return leader.target(group.replicas(), now);
    }
    new ReplicaProber(shared.nodes(), timer).probeIfDue(group, nearest);
    return nearest.target(group.replicas(), now);
  }

  private void completed(
      Frame<O, R> frame, @Nullable Buffer response, @Nullable Throwable failure) {
    if (frame.waits()) {
      waiting.remove(frame);
    } else {
      inFlight.remove(frame);
      workInFlight -= frame.work();
      long now = timer.nanoTime();
      coalescer.answered(frame.operations().size(), now - frame.sentNanos(), now);
    }
    if (response != null) {
      read(frame, response);
    } else if (failure instanceof QuorateException error) {
      failed(frame, error.code(), error.detail(), "");
    } else {
      failed(frame, ErrorCode.OUTCOME_UNKNOWN, String.valueOf(failure), "");
    }
    pumpSoon();
  }

  private void read(Frame<O, R> frame, Buffer response) {
    Reply<R> reply;
    boolean isOfOtherTerm;
    try {
      isOfOtherTerm = frame.tag() != null && tags.isOfOtherTerm(frame.tag(), response);
      reply = type.decode(response);
      if (reply instanceof Reply.Results<R> results
          && results.results().size() != frame.operations().size()) {
        throw new MalformedException("wrong number of results");
      }
    } catch (MalformedException e) {
      String detail = "invalid response from a storage node: " + e.getMessage();
      failed(frame, ErrorCode.OUTCOME_UNKNOWN, detail, "");
      return;
    }
    if (isOfOtherTerm
        && reply instanceof Reply.Failed<R> failed
        && failed.code() == ErrorCode.NOT_LEADER) {
      leader.answered(frame.nodeId());
      putBack(frame.operations());
    } else if (reply instanceof Reply.Failed<R> failed) {
      failed(frame, failed.code(), failed.detail(), failed.leaderId());
    } else if (reply instanceof Reply.Results<R> results) {
      recordTimes(frame, null, results.times());
      recordWork(frame, results.work());
      delay.replied(
          traits.anyReplica(), results, frame.work(), frame.sentNanos(), timer.nanoTime());
      succeeded(frame, results.results());
    }
  }

  private void recordWork(Frame<O, R> frame, @Nullable WorkReport report) {
    if (!frame.waits()) {
      lastFrameNanos = timer.nanoTime() - frame.sentNanos();
    }
    if (report == null) {
      return;
    }
    // A follower sees only stale reads, so it can't know that a tenant is alone.
    if (report.isShared() || !traits.anyReplica()) {
      sharing.reported(report.isShared() && shared.routing().table().hasPatientFrames());
    }
    for (int i = 0; i < report.work().length; i++) {
      if (report.work()[i] > 0) {
        type.correct(shared.estimates(), frame.operations().get(i).operation, report.work()[i]);
      }
    }
  }

  /** Records the batch's timing. Must precede completing its operations, which ends their spans. */
  private void recordTimes(
      Frame<O, R> frame, @Nullable ErrorCode error, @Nullable NodeTimes times) {
    BatchTiming batch =
        new BatchTiming(
            traits.batchKind(),
            group.groupId(),
            frame.nodeId(),
            frame.operations().size(),
            frame.sinceNanos(),
            frame.queuedNanos(),
            frame.sentNanos(),
            timer.nanoTime(),
            error,
            times);
    shared.slow().batch(batch);
    if (!shared.traces().isOn()) {
      return;
    }
    frame.operations().stream()
        .map(pending -> pending.traced)
        .filter(Objects::nonNull)
        .distinct()
        .forEach(request -> shared.traces().answered(request, batch));
  }

  private void succeeded(Frame<O, R> frame, List<R> results) {
    if (!traits.anyReplica()) {
      leader.answered(frame.nodeId());
    } else if (results.stream().anyMatch(result -> type.refusal(result) == ErrorCode.STALE_EPOCH)) {
      // The replica may be too far behind to know the shard.
      nearest.failed(frame.nodeId(), timer.nanoTime());
    } else {
      nearest.served(frame.nodeId());
    }
    lastFailure = null;
    isLeaderless = false;
    List<PendingOperation<O, R>> stale = new ArrayList<>(0);
    List<PendingOperation<O, R>> leftOut = new ArrayList<>(0);
    for (int i = 0; i < results.size(); i++) {
      PendingOperation<O, R> pending = frame.operations().get(i);
      ErrorCode refusal = type.refusal(results.get(i));
      int responseBytes = type.responseBytes(results.get(i));
      if (responseBytes >= 0) {
        responseSizes.came(pending.tenantId, responseBytes);
      }
      if (mustWait(frame, refusal)) {
        sendWaiting(pending);
      } else if (refusal == ErrorCode.KEY_LOCKED && mayWaitAgain(pending)) {
        leftOut.add(pending);
      } else if (!traits.isAlone() && refusal == ErrorCode.STALE_EPOCH) {
        stale.add(pending);
      } else if (refusal == ErrorCode.OVERLOADED && !traits.writes() && !frame.waits()) {
        // The result did not fit into the reply. The first result of a reply always fits.
        leftOut.add(pending);
      } else if (refusal == ErrorCode.TOO_MANY_REQUESTS && dropOwnId(pending)) {
        leftOut.add(pending);
      } else if (refusal != null && refusal.precedesDeduplication() && pending.maybeApplied) {
        // This attempt was not applied, but an earlier one may have been.
        pending.fail(refusal, refusal.title());
      } else {
        pending.complete(results.get(i));
      }
    }
    putBack(leftOut);
    if (stale.isEmpty()) {
      attempt = 0;
    } else {
      rerouter.reroute(stale, attempt++);
    }
  }

  /** A write without an idempotency key must not fail because the group has no memory for ids. */
  private boolean dropOwnId(PendingOperation<O, R> pending) {
    O plain = pending.maybeApplied ? null : type.withoutOwnId(pending.operation);
    if (plain != null) {
      pending.operation = plain;
      pending.mayHaveOwnId = false;
    }
    return plain != null;
  }

  private void failed(Frame<O, R> frame, ErrorCode code, String detail, String hint) {
    long now = timer.nanoTime();
    recordTimes(frame, code, null);
    lastFailure = code.error(detail);
    isLeaderless = code == ErrorCode.NOT_LEADER || (isLeaderless && code == ErrorCode.UNAVAILABLE);
    // A tenant above its share must not send the reads of the others to a distant replica.
    if (traits.anyReplica() && !(isOfOneTenant && code == ErrorCode.OVERLOADED)) {
      nearest.failed(frame.nodeId(), now);
    }
    switch (code) {
      case NOT_LEADER -> retry(frame, leader.refused(frame.nodeId(), hint, now));
      case UNAVAILABLE, REPLICA_FAILED -> {
        leader.failed(frame.nodeId(), now);
        retry(frame, false);
      }
      case STALE_EPOCH -> {
        if (traits.isAlone()) {
          fail(frame, code, detail);
        } else {
          rerouter.reroute(frame.operations(), attempt++);
        }
      }
      case INTERNAL ->
          // A retry would hit the same bug and fail all reads that share its frame.
          fail(frame, traits.writes() ? ErrorCode.OUTCOME_UNKNOWN : code, detail);
      case OUTCOME_UNKNOWN, DEADLINE_EXCEEDED -> {
        // A waiting frame may be late because of another group, and other tenants need this leader.
        if (!frame.waits()) {
          suspectLeader(frame.nodeId(), hint, now);
        }
        repeat(frame, detail);
      }
      case OVERLOADED -> overloaded(frame, detail, now);
      default -> fail(frame, code, detail);
    }
  }

  /** A frame was as patient as its most urgent operation, so those with far more time try again. */
  private void overloaded(Frame<O, R> frame, String detail, long now) {
    long leastLeft = frame.leastLeftNanos(now);
    for (PendingOperation<O, R> pending : frame.operations()) {
      if (!isOfOneTenant
          || pending.deadlineNanos - now <= 2 * Math.max(leastLeft, LEAST_ATTEMPT_NANOS)) {
        pending.fail(ErrorCode.OVERLOADED, detail);
      }
    }
    putBack(frame.operations());
  }

  private void suspectLeader(String nodeId, String hint, long now) {
    if (hint.isEmpty()) {
      leader.failed(nodeId, now);
    } else {
      leader.refused(nodeId, hint, now);
    }
  }

  /** Retries the operations that are safe to resend, and looks up the outcomes of the others. */
  private void repeat(Frame<O, R> frame, String detail) {
    FrameTag tag = frame.tag();
    List<PendingOperation<O, R>> again = new ArrayList<>();
    BitSet unknown = new BitSet();
    for (int i = 0; i < frame.operations().size(); i++) {
      PendingOperation<O, R> pending = frame.operations().get(i);
      if (type.repeatable(pending.operation)) {
        pending.maybeApplied |= traits.writes();
        again.add(pending);
      } else if (tag == null) {
        pending.fail(ErrorCode.OUTCOME_UNKNOWN, detail);
      } else if (tag.seen().term() == 0) {
        // No leader has logged a frame that only requests the term.
        again.add(pending);
      } else {
        unknown.set(i);
      }
    }
    if (tag != null && !unknown.isEmpty()) {
      lookUp(frame, tag, unknown);
    }
    retry(frame.with(again), false);
  }

  /** Completes the writes at those positions that were applied, and sends the others again. */
  private void lookUp(Frame<O, R> lost, FrameTag tag, BitSet positions) {
    Frame<O, R> frame = lost.with(positions.stream().mapToObj(lost.operations()::get).toList());
    waiting.add(frame);
    tags.lookUp(
        tag,
        type,
        () -> group,
        () -> !frame.operations().stream().allMatch(PendingOperation::done),
        results -> {
          waiting.remove(frame);
          // A rejected write keeps its rejection if a write that must follow it was applied.
          Set<Future<?>> overtaken = Collections.newSetFromMap(new IdentityHashMap<>());
          for (int i = results.size(); (i = positions.previousSetBit(i - 1)) >= 0; ) {
            PendingOperation<O, R> pending = lost.operations().get(i);
            if (type.refusal(results.get(i)) == null || overtaken.contains(pending.future())) {
              overtaken.add(pending.predecessor);
              pending.complete(results.get(i));
            }
          }
          putBack(frame.operations());
          pumpSoon();
        });
  }

  private void fail(Frame<O, R> frame, ErrorCode code, String detail) {
    for (PendingOperation<O, R> pending : frame.operations()) {
      pending.fail(code, detail);
    }
  }

  private void putBack(List<PendingOperation<O, R>> operations) {
    long now = timer.nanoTime();
    operations.forEach(pending -> pending.queuedNanos = now);
    queue.putBack(operations);
  }

  /** Requeues a frame's pending operations, which must be safe to resend. */
  private void retry(Frame<O, R> frame, boolean atOnce) {
    putBack(frame.operations());
    // The failure of a waiting frame may concern another group, so the next batch looks for the
    // leader.
    if (atOnce || frame.waits()) {
      return;
    }
    if (attempt >= 3) {
      shared.routing().suspectStale();
    }
    if (!backingOff) {
      backingOff = true;
      int step = attempt < ELECTION_ATTEMPTS ? Math.min(attempt, ELECTION_BACKOFF_STEP) : attempt;
      attempt++;
      timer.schedule(timer.backoffMs(step), this::resume);
    }
  }

  private void resume() {
    backingOff = false;
    long now = timer.nanoTime();
    sweep(now);
    // Expire these unsent: a write sent just before its deadline would have an unknown outcome.
    queue.takeOverdue(now + LEAST_ATTEMPT_NANOS).forEach(this::expire);
    pump();
  }
}
