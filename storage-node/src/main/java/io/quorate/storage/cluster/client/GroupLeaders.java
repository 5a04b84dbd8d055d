package io.quorate.storage.cluster.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.GroupLeader;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.NotLeaderException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link GroupLeader} for each group that this node calls, whether or not it hosts the group. A
 * target is a node id or an address, as the caller chooses. Thread-safe.
 */
public final class GroupLeaders {
  private final Map<String, GroupLeader> byGroup = new HashMap<>();

  /** The probable leader. A hint can name one that is not among the members. */
  public synchronized String target(String groupId, List<String> members) {
    return of(groupId).target(members, System.nanoTime());
  }

  /** The probable leader among candidates that are more reliable than hints and past replies. */
  synchronized String targetAmong(String groupId, List<String> candidates) {
    String target = target(groupId, candidates);
    if (candidates.contains(target)) {
      return target;
    }
    refused(groupId, target, "");
    return target(groupId, candidates);
  }

  /** Records that a target replied as the leader. */
  public synchronized void answered(String groupId, String target) {
    of(groupId).answered(target);
  }

  /**
   * Records that a target did not serve the group.
   *
   * @param hint the leader that it named, or empty
   */
  public synchronized void refused(String groupId, String target, String hint) {
    of(groupId).refused(target, hint, System.nanoTime());
  }

  /**
   * Records how a call ended. Only a target that did not respond becomes suspect, since a leader
   * that returns an error may serve the next call.
   *
   * @param failure null after a success
   * @param targetAt converts the address in a hint to a target
   */
  synchronized void ended(
      String groupId, String target, @Nullable Throwable failure, UnaryOperator<String> targetAt) {
    Throwable cause = failure == null ? null : GrpcFailure.unwrap(failure);
    if (cause == null) {
      answered(groupId, target);
    } else if (cause instanceof QuorateException error
        && error.code() != ErrorCode.NODE_UNREACHABLE) {
      refused(
          groupId,
          target,
          error instanceof NotLeaderException hint ? targetAt.apply(hint.leader()) : "");
    } else {
      of(groupId).failed(target, System.nanoTime());
    }
  }

  private GroupLeader of(String groupId) {
    return byGroup.computeIfAbsent(groupId, absent -> new GroupLeader());
  }
}
