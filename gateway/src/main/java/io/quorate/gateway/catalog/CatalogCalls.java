package io.quorate.gateway.catalog;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the catalog's leader, with a retry at the next replica when a node is down,
 * stalled or not the leader. A request that is not repeatable is retried only if it was certainly
 * not applied. One per event loop.
 */
final class CatalogCalls {
  /** After this time without a reply, a read is sent to another replica. */
  private static final long SILENCE_MS = 1_000;

  /** How long a poll is retried, so that it finds a leader that has moved during its first pass. */
  private static final long TRANSFER_MS = 300;

  /** The pause between two passes over the replicas doubles from this to the maximum. */
  private static final long FIRST_PAUSE_MS = 100;

  private static final long MAX_PAUSE_MS = 400;

  /** The errors of a replica that is down, stalled or not the leader. */
  private static final Set<ErrorCode> NO_SERVICE =
      Set.of(
          ErrorCode.NOT_LEADER,
          ErrorCode.UNAVAILABLE,
          ErrorCode.NODE_UNREACHABLE,
          ErrorCode.REPLICA_FAILED,
          ErrorCode.OUTCOME_UNKNOWN,
          ErrorCode.DEADLINE_EXCEEDED);

  /**
   * A request with its timeout and retry policy.
   *
   * @param repeatable whether it may be retried after an unknown outcome
   * @param onSilence receives the id of a node that has not responded within {@link #SILENCE_MS}
   */
  record Asked<Q, R>(
      Method<Q, R> method,
      Q request,
      long timeoutMs,
      boolean repeatable,
      @Nullable Consumer<String> onSilence) {
    Asked(Method<Q, R> method, Q request, long timeoutMs, boolean repeatable) {
      this(method, request, timeoutMs, repeatable, null);
    }
  }

  private final NodeClient nodes;
  private final CatalogSource catalogs;
  private final long patienceMs;

  /** The replica that replied last, usually the leader; it is tried first. */
  private String preferred = "";

  CatalogCalls(NodeClient nodes, CatalogSource catalogs, long patienceMs) {
    this.nodes = nodes;
    this.catalogs = catalogs;
    this.patienceMs = patienceMs;
  }

  /**
   * A hedged read. Its calls have all the time, since the leader may only be slow. It may also have
   * been replaced, so short calls to all replicas begin when one of those stays silent.
   */
  <Q, R> Future<R> read(Method<Q, R> method, Q request) {
    Promise<R> first = Promise.promise();
    BooleanSupplier inTime = within(patienceMs);
    BooleanSupplier mayRetry = () -> inTime.getAsBoolean() && !first.future().isComplete();
    AtomicBoolean isHedged = new AtomicBoolean();
    Consumer<String> hedge =
        silent -> {
          if (!first.future().isComplete() && !isHedged.getAndSet(true)) {
            passOver(silent);
            ask(new Asked<>(method, request, SILENCE_MS, true), mayRetry, FIRST_PAUSE_MS)
                .onComplete(first::tryComplete, first::tryFail);
          }
        };
    ask(
            new Asked<>(method, request, Math.max(patienceMs, SILENCE_MS), true, hedge),
            mayRetry,
            FIRST_PAUSE_MS)
        .onComplete(first::tryComplete, first::tryFail);
    return first.future();
  }

  /** A read that gives up early, for callers that repeat it or can continue without it. */
  <Q, R> Future<R> poll(Method<Q, R> method, Q request) {
    return ask(
        new Asked<>(method, request, SILENCE_MS, true),
        within(Math.min(patienceMs, TRANSFER_MS)),
        FIRST_PAUSE_MS);
  }

  /** Retries while the catalog has no leader, so that callers see no error from an election. */
  <Q, R> Future<R> ask(Asked<Q, R> asked) {
    return ask(asked, within(patienceMs), FIRST_PAUSE_MS);
  }

  private <Q, R> Future<R> ask(Asked<Q, R> asked, BooleanSupplier mayRetry, long pauseMs) {
    Context context = Vertx.currentContext();
    return atEachReplica(asked)
        .recover(failure ->
            context != null
                    && (Problems.codeOf(failure) == ErrorCode.UNAVAILABLE
                        || Problems.codeOf(failure) == ErrorCode.OVERLOADED)
                    && mayRetry.getAsBoolean()
                ? context
                    .owner()
                    .timer(pauseMs, MILLISECONDS)
                    .compose(over -> ask(asked, mayRetry, Math.min(2 * pauseMs, MAX_PAUSE_MS)))
                : Future.failedFuture(failure));
  }

  private static BooleanSupplier within(long ms) {
    long untilNanos = System.nanoTime() + MILLISECONDS.toNanos(ms);
    return () -> System.nanoTime() - untilNanos < 0;
  }

  private String firstReplica() {
    List<String> replicas = metaReplicas();
    return replicas.isEmpty() || replicas.contains(preferred) ? preferred : replicas.get(0);
  }

  /** Makes a silent replica the last one to be tried, unless another one has replied meanwhile. */
  private void passOver(String silent) {
    List<String> replicas = metaReplicas();
    if (!replicas.isEmpty() && firstReplica().equals(silent)) {
      preferred = replicas.get((replicas.indexOf(silent) + 1) % replicas.size());
    }
  }

  /**
   * Makes one pass over the replicas. Its order is fixed, since concurrent requests change the
   * preferred one.
   */
  <Q, R> Future<R> atEachReplica(Asked<Q, R> asked) {
    List<String> replicas = new ArrayList<>(metaReplicas());
    Collections.rotate(replicas, -Math.max(0, replicas.indexOf(preferred)));
    return atNext(asked, replicas.iterator(), new ArrayList<>());
  }

  /** The error of a node that has rejected the request itself, or else why each replica failed. */
  private static Throwable summary(List<Throwable> failures) {
    return failures.stream()
        .filter(failure -> !NO_SERVICE.contains(Problems.codeOf(failure)))
        .findFirst()
        .orElseGet(() ->
            ErrorCode.UNAVAILABLE.error(
                "no storage node serves the catalog to this gateway (%s); retry later"
                    .formatted(
                        failures.stream()
                            .map(failure -> Problems.codeOf(failure).code())
                            .distinct()
                            .collect(Collectors.joining(", ")))));
  }

  private <Q, R> Future<R> atNext(
      Asked<Q, R> asked, Iterator<String> replicas, List<Throwable> failures) {
    if (!replicas.hasNext()) {
      return Future.failedFuture(summary(failures));
    }
    String nodeId = replicas.next();
    return call(nodeId, asked)
        .onSuccess(answer -> preferred = nodeId)
        .recover(failure -> {
          ErrorCode code = Problems.codeOf(failure);
          boolean mayHaveBegun =
              code == ErrorCode.OUTCOME_UNKNOWN || code == ErrorCode.DEADLINE_EXCEEDED;
          boolean another = mayHaveBegun ? asked.repeatable() : code.retryable();
          failures.add(failure);
          return another ? atNext(asked, replicas, failures) : Future.failedFuture(failure);
        });
  }

  private <Q, R> Future<R> call(String nodeId, Asked<Q, R> asked) {
    Future<R> reply = nodes.call(nodeId, asked.method(), asked.request(), asked.timeoutMs());
    Consumer<String> onSilence = asked.onSilence();
    Context context = Vertx.currentContext();
    if (onSilence != null && context != null) {
      long timer = context.owner().setTimer(SILENCE_MS, due -> onSilence.accept(nodeId));
      reply.onComplete(ended -> context.owner().cancelTimer(timer));
    }
    return reply;
  }

  private List<String> metaReplicas() {
    return Memberships.group(catalogs.current(), CatalogKeys.GROUP)
        .<List<String>>map(GroupRecord::getReplicasList)
        .orElse(List.of());
  }
}
