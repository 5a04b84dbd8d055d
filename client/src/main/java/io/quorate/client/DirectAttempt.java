package io.quorate.client;

import io.quorate.client.NodeReply.Answered;
import io.quorate.client.NodeReply.Lost;
import io.quorate.client.NodeReply.NotSent;
import io.quorate.client.NodeReply.Refused;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One attempt of a call on storage nodes: it goes to the cached leader of the key's group, follows
 * redirects, and falls back to the gateway. A stale read goes to the nearest replica instead.
 *
 * <p>A fallback after a node may have applied a write could apply it twice. So an unknown outcome
 * ends the attempt, and {@link Attempts} decides on a retry.
 */
final class DirectAttempt<R, T> extends AsyncChain<AttemptResult<T>> {
  private static final int MAX_REDIRECTS = 3;

  /**
   * The route of a call.
   *
   * @param isLost set when a node fails to respond to the call
   */
  record Route(Routes routes, String groupId, AtomicBoolean isLost) {}

  private final Direct direct;
  private final DirectCall<?, R, T> call;
  private final HttpCall.Effect effect;
  private final Route route;
  private final AttemptSender<T> gateway;
  private final Tokens tokens;
  private final long deadlineNanos;
  private int redirects;

  DirectAttempt(
      Direct direct,
      DirectCall<?, R, T> call,
      HttpCall.Effect effect,
      Route route,
      AttemptSender<T> gateway,
      Tokens tokens,
      long deadlineNanos) {
    this.direct = direct;
    this.call = call;
    this.effect = effect;
    this.route = route;
    this.gateway = gateway;
    this.tokens = tokens;
    this.deadlineNanos = deadlineNanos;
  }

  CompletableFuture<AttemptResult<T>> start() {
    guarded(() -> ask(target()));
    return this;
  }

  private String target() {
    String group = route.groupId();
    List<String> replicas = route.routes().replicas(group);
    if (!call.isStaleRead()) {
      return direct.leader(group, leader -> leader.target(replicas, System.nanoTime()));
    }
    direct.probeIfDue(group, replicas, tokens);
    return direct.nearest(group).target(replicas, System.nanoTime());
  }

  private Duration remaining() {
    return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
  }

  private void ask(String address) {
    if (direct.isResting(address)) {
      throughGateway();
    } else {
      ask(address, call);
    }
  }

  private <Q> void ask(String address, DirectCall<Q, R, T> asked) {
    CompletableFuture<NodeReply<R>> sent =
        direct.nodes().call(address, asked.method(), asked.message(), tokens, remaining());
    var _ =
        sent.whenComplete((reply, cancelled) -> {
          // Otherwise calls with a short timeout would keep going to a silent node.
          if (cancelled != null && System.nanoTime() - deadlineNanos >= 0) {
            fails(address, System.nanoTime());
            direct.rest(address);
          }
        });
    follow(sent, reply -> judge(address, reply));
  }

  private void judge(String address, NodeReply<R> reply) {
    long now = System.nanoTime();
    if (reply instanceof Answered<R> answered) {
      served(address);
      complete(read(answered.message()));
    } else if (reply instanceof Refused<R> refused) {
      direct.table().heard(refused.epoch());
      refused(address, refused);
    } else if (reply instanceof NotSent<R> notSent) {
      fails(address, now);
      if (notSent.isSilent()) {
        direct.rest(address);
      }
      throughGateway();
    } else if (reply instanceof Lost<R> lost) {
      fails(address, now);
      route.isLost().set(true);
      if (lost.isSilent()) {
        direct.rest(address);
      }
      complete(
          new AttemptResult.Failed<>(
              FailedAttempt.lost(lost.why(), null, effect, ErrorCode.UNAVAILABLE)));
    }
  }

  private AttemptResult<T> read(R message) {
    try {
      return new AttemptResult.Answered<>(call.read().apply(message));
    } catch (QuorateException e) {
      return new AttemptResult.Failed<>(new FailedAttempt(e, false, 0));
    }
  }

  private void refused(String address, Refused<R> refused) {
    switch (refused.code()) {
      case NOT_LEADER -> redirected(address, refused.leader());
      case STALE_EPOCH -> {
        avoidForStaleReads(address);
        direct.table().suspect();
        throughGateway();
      }
      case UNAVAILABLE, REPLICA_FAILED -> {
        fails(address, System.nanoTime());
        throughGateway();
      }
      default -> {
        T absent = call.absent();
        if (refused.code() == ErrorCode.NOT_FOUND && absent != null) {
          served(address);
          complete(new AttemptResult.Answered<>(absent));
        } else {
          ProblemDetails details =
              new ProblemDetails(refused.code().httpStatus(), null, refused.currentRevision());
          complete(
              new AttemptResult.Failed<>(
                  FailedAttempt.refused(
                      refused.code(), refused.detail(), refused.field(), details, 0, effect)));
        }
      }
    }
  }

  private void redirected(String address, String named) {
    avoidForStaleReads(address);
    String hint = route.routes().isNode(named) ? named : "";
    boolean isNews =
        direct.leader(route.groupId(), leader -> leader.refused(address, hint, System.nanoTime()));
    if (isNews && redirects++ < MAX_REDIRECTS) {
      ask(hint);
    } else {
      throughGateway();
    }
  }

  private void served(String address) {
    direct.countAnswer();
    if (call.isStaleRead()) {
      direct.nearest(route.groupId()).served(address);
    } else {
      direct.noteLeader(route.groupId(), leader -> leader.answered(address));
    }
  }

  private void fails(String address, long nowNanos) {
    avoidForStaleReads(address);
    direct.table().suspect();
    direct.noteLeader(route.groupId(), leader -> leader.failed(address, nowNanos));
  }

  private void avoidForStaleReads(String address) {
    if (call.isStaleRead()) {
      direct.nearest(route.groupId()).failed(address, System.nanoTime());
    }
  }

  private void throughGateway() {
    follow(gateway.attempt(tokens, deadlineNanos), this::complete);
  }
}
