package io.quorate.storage.control.controller;

import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ProbeQuorumReply;
import io.quorate.internal.v1.ProbeQuorumRequest;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for evidence that a group works, before a recovery overrides its quorum. A node that does
 * not reply proves nothing, so other nodes are asked as witnesses, and the evidence of any one
 * counts. Also serves {@code Node/ProbeQuorum}. Thread-safe.
 */
public record QuorumProbe(Calls calls, Supplier<String> clusterId, Supplier<List<String>> nodeIds)
    implements Service {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumProbe.class);
  private static final long STATUS_MS = 1_000;
  private static final long WITNESS_MS = 2_000;

  /** The witnesses are the first of the nodes. Each of them calls all nodes. */
  private static final int MAX_WITNESSES = 7;

  private static final Set<String> RUNNING = Set.of("leader", "follower", "candidate", "learner");

  /** Unary calls to nodes, including this one. */
  public interface Calls {
    <Q, R> CompletionStage<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs);
  }

  /**
   * How long replicas can still name a leader after a real loss: the leader must step down, and
   * then its followers time out.
   */
  static long lingeringMs(long electionTimeoutMs) {
    return 4 * electionTimeoutMs;
  }

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveAsync(
        server,
        Methods.NODE_PROBE_QUORUM,
        ErrorCode.DEADLINE_EXCEEDED,
        request ->
            fromHere(request.getGroupId())
                .thenApply(
                    found -> ProbeQuorumReply.newBuilder().setEvidence(found.orElse("")).build()));
  }

  /** The evidence of the nodes that this one reaches. */
  CompletableFuture<Optional<String>> fromHere(String groupId) {
    return replies(
            nodeIds.get(), Methods.NODE_STATUS, StatusRequest.getDefaultInstance(), STATUS_MS)
        .thenApply(statuses -> evidence(running(groupId, statuses)));
  }

  /** The evidence of the nodes that this one or a witness reaches. */
  CompletableFuture<Optional<String>> withWitnesses(String groupId) {
    ProbeQuorumRequest request = ProbeQuorumRequest.newBuilder().setGroupId(groupId).build();
    List<String> witnesses = nodeIds.get().stream().limit(MAX_WITNESSES).toList();
    return fromHere(groupId)
        .thenCombine(
            replies(witnesses, Methods.NODE_PROBE_QUORUM, request, WITNESS_MS),
            (own, others) ->
                own.or(() ->
                    others.stream()
                        .map(ProbeQuorumReply::getEvidence)
                        .filter(found -> !found.isEmpty())
                        .findFirst()));
  }

  private <Q, R> CompletableFuture<List<R>> replies(
      List<String> nodes, Method<Q, R> method, Q request, long timeoutMs) {
    List<R> replies = new CopyOnWriteArrayList<>();
    List<CompletableFuture<?>> pending = new ArrayList<>();
    for (String nodeId : nodes) {
      pending.add(
          calls
              .call(nodeId, method, request, timeoutMs)
              .thenAccept(replies::add)
              .exceptionally(error -> {
                LOG.debug("no reply to a quorum probe node={}", nodeId, error);
                return null;
              })
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> replies);
  }

  private Map<String, ReplicaStatus> running(String groupId, List<NodeStatus> statuses) {
    Map<String, ReplicaStatus> replicas = new TreeMap<>();
    for (NodeStatus node : statuses) {
      if (node.getClusterId().equals(clusterId.get())) {
        node.getReplicasList().stream()
            .filter(replica ->
                replica.getGroupId().equals(groupId) && RUNNING.contains(replica.getRole()))
            .forEach(replica -> replicas.put(node.getNodeId(), replica));
      }
    }
    return replicas;
  }

  private static Optional<String> evidence(Map<String, ReplicaStatus> replicas) {
    for (Map.Entry<String, ReplicaStatus> replica : replicas.entrySet()) {
      if (!replica.getValue().getLeaderId().isEmpty()) {
        return Optional.of(
            "%s reports that %s leads it"
                .formatted(replica.getKey(), replica.getValue().getLeaderId()));
      }
    }
    ReplicaStatus newest =
        replicas.values().stream()
            .max(
                Comparator.comparingLong(ReplicaStatus::getLogLastTerm)
                    .thenComparingLong(ReplicaStatus::getLogLastIndex))
            .orElse(ReplicaStatus.getDefaultInstance());
    List<String> voters =
        newest.getMembersList().stream()
            .filter(member -> !member.getLearner())
            .map(MemberStatus::getNodeId)
            .toList();
    List<String> oldVoters = newest.getOldVotersList();
    List<String> running =
        replicas.keySet().stream()
            .filter(id -> voters.contains(id) || oldVoters.contains(id))
            .toList();
    boolean canElect =
        isMajority(running, voters) && (oldVoters.isEmpty() || isMajority(running, oldVoters));
    // Older nodes report no old voters, but a single voter without a leader must be the new half of
    // a joint configuration.
    return canElect && running.size() > 1
        ? Optional.of("a majority of its voters run: " + String.join(", ", running))
        : Optional.empty();
  }

  private static boolean isMajority(List<String> running, List<String> voters) {
    return 2 * voters.stream().filter(running::contains).count() > voters.size();
  }
}
