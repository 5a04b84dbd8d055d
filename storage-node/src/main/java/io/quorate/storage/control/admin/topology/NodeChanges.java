package io.quorate.storage.control.admin.topology;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JoinRequest;
import io.quorate.internal.v1.JoinToken;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.UpdateNodeRequest;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Use;
import io.quorate.model.machine.MachineNames;
import io.quorate.model.secret.RandomBytes;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Nodes join the cluster with a token that an operator created, and leave it when they have no
 * replicas. A node that comes back after its removal is rejected by all others.
 */
public final class NodeChanges {
  private static final long DEFAULT_TTL_MS = TimeUnit.HOURS.toMillis(1);
  private static final long MAX_TTL_MS = TimeUnit.DAYS.toMillis(7);
  private static final int TOKEN_BYTES = 24;

  private NodeChanges() {}

  public static JoinToken token(CreateJoinTokenRequest request, CatalogTransaction catalog) {
    catalog.describe("join_token.create", "join-token");
    return newToken(request, catalog);
  }

  /** Creates a join token as a part of another change. */
  public static JoinToken newToken(CreateJoinTokenRequest request, CatalogTransaction catalog) {
    long ttlMs = request.getTtlMs() == 0 ? DEFAULT_TTL_MS : request.getTtlMs();
    checkArgument(
        ttlMs >= 1_000 && ttlMs <= MAX_TTL_MS,
        "the TTL of a join token must be from 1 second to 7 days");
    for (String name : catalog.names(CatalogKeys.JOIN_TOKENS, CatalogTransaction.MAX_NODES)) {
      if (!isValid(catalog.get(name, JoinToken.parser()), catalog.nowMs())) {
        catalog.delete(name);
      }
    }
    String token = RandomBytes.hex(TOKEN_BYTES);
    byte[] digest = digest(token);
    JoinToken record =
        JoinToken.newBuilder()
            .setDigest(ByteString.copyFrom(digest))
            .setExpiresAtMs(catalog.nowMs() + ttlMs)
            .build();
    catalog.put(name(digest), record);
    return record.toBuilder().setToken(token).build();
  }

  /** Revokes a join token, unless it has been deleted already. */
  public static void revokeToken(ByteString digest, CatalogTransaction catalog) {
    String name = name(digest.toByteArray());
    if (catalog.getBytes(name).isPresent()) {
      catalog.delete(name);
    }
  }

  private static boolean isValid(Optional<JoinToken> token, long nowMs) {
    return token.filter(known -> known.getExpiresAtMs() > nowMs).isPresent();
  }

  /** Tokens are stored by digest, so a lookup reveals nothing about other tokens. */
  private static String name(byte[] digest) {
    return CatalogKeys.JOIN_TOKENS + HexFormat.of().formatHex(digest);
  }

  private static byte[] digest(String token) {
    return Sha256.of(token.getBytes(StandardCharsets.UTF_8));
  }

  /** Adds a node. Idempotent, since a node retries after an unknown outcome. */
  public static NodeRecord join(JoinRequest request, CatalogTransaction catalog) {
    NodeRecord node = request.getNode();
    catalog.describe("node.join", "node/" + node.getNodeId());
    String tokenName = name(digest(request.getToken()));
    Optional<JoinToken> token = catalog.get(tokenName, JoinToken.parser());
    if (!isValid(token, catalog.nowMs())) {
      throw ErrorCode.JOIN_TOKEN_INVALID.error(
          "the join token is unknown or has expired: create one with quorate cluster join-token");
    }
    requireValid(node);
    FormatLevels.requireMayJoin(node, catalog);
    String name = CatalogKeys.node(node.getNodeId());
    Optional<NodeRecord> present = catalog.get(name, NodeRecord.parser());
    if (present.isPresent() && !present.get().getIncarnation().equals(node.getIncarnation())) {
      throw ErrorCode.NODE_EXISTS.error(
          "there is a node %s with another data directory: choose another node.id, or remove that node"
              .formatted(node.getNodeId()));
    }
    for (NodeRecord other : catalog.nodes()) {
      if (other.getAddress().equals(node.getAddress())
          && !other.getNodeId().equals(node.getNodeId())) {
        throw ErrorCode.ADDRESS_IN_USE.error(
            "node %s already has the address %s: choose another address for %s, or remove %1$s"
                .formatted(other.getNodeId(), node.getAddress(), node.getNodeId()));
      }
    }
    if (present.isEmpty()) {
      catalog.put(tokenName, used(token.orElseThrow(), node));
    }
    // Skip the write of an unchanged record, so that no new view is published.
    if (!present.equals(Optional.of(node))) {
      catalog.put(name, node);
    }
    return node;
  }

  /** Marks the token as used by the node, so that a delayed request can't re-add a removed node. */
  private static JoinToken used(JoinToken token, NodeRecord node) {
    if (token.getIncarnationsList().contains(node.getIncarnation())) {
      throw ErrorCode.JOIN_TOKEN_INVALID.error(
          "%s joined with this token before and was removed: delete its data directory to add it again"
              .formatted(node.getNodeId()));
    }
    return token.toBuilder().addIncarnations(node.getIncarnation()).build();
  }

  /** Validates a node's record, which all other nodes must be able to parse. */
  private static void requireValid(NodeRecord node) {
    if (!MachineNames.isName(node.getNodeId()) || node.getIncarnation().isEmpty()) {
      throw invalid("invalid node id or incarnation");
    }
    try {
      var _ = HostPort.parse(node.getAddress());
    } catch (ConfigException e) {
      throw invalid("invalid node address: " + e.getMessage());
    }
  }

  /** Looks up a node; throws NODE_NOT_FOUND for an unknown id. */
  public static NodeRecord node(String nodeId, CatalogTransaction catalog) {
    return catalog
        .get(CatalogKeys.node(nodeId), NodeRecord.parser())
        .orElseThrow(() -> noNode(nodeId));
  }

  public static QuorateException noNode(String nodeId) {
    return ErrorCode.NODE_NOT_FOUND.error("there is no node " + nodeId);
  }

  public static NodeRecord update(UpdateNodeRequest request, CatalogTransaction catalog) {
    catalog.describe("node.update", "node/" + request.getNodeId());
    String name = CatalogKeys.node(request.getNodeId());
    NodeRecord present = node(request.getNodeId(), catalog);
    NodeRecord.Builder node = present.toBuilder();
    if (request.hasMaintenance()) {
      catalog.detail("maintenance", "" + request.getMaintenance());
      node.setMaintenance(request.getMaintenance())
          .setDrained(present.getDrained() && request.getMaintenance());
    }
    NodeRecord updated = node.build();
    if (!present.equals(updated)) {
      catalog.put(name, updated);
    }
    return updated;
  }

  /**
   * Marks the members that a recovery gives up, so that health does not advise to start them. The
   * next report of a node that runs clears its mark.
   */
  public static void markLost(GroupRecord group, String survivor, CatalogTransaction catalog) {
    for (NodeRecord node : catalog.nodes()) {
      String nodeId = node.getNodeId();
      if (group.getReplicasList().contains(nodeId) && !nodeId.equals(survivor)) {
        catalog.put(CatalogKeys.node(nodeId), node.toBuilder().setLost(true).build());
      }
    }
  }

  public static NodeRecord remove(String nodeId, CatalogTransaction catalog) {
    catalog.describe("node.remove", "node/" + nodeId);
    NodeRecord node = node(nodeId, catalog);
    List<String> groups =
        catalog.groups().stream()
            .filter(group -> group.getReplicasList().contains(nodeId))
            .map(GroupRecord::getGroupId)
            .toList();
    if (!groups.isEmpty()) {
      throw conflict(
          "%s has replicas of %s: run quorate cluster drain %s first"
              .formatted(nodeId, String.join(", ", groups), nodeId));
    }
    catalog.claims().require(Claim.node(Use.NODE_REMOVAL, nodeId));
    catalog.delete(CatalogKeys.node(nodeId));
    return node;
  }

  public static void requireMembers(WantedMembers step, CatalogTransaction catalog) {
    List<String> all = Memberships.all(step);
    checkArgument(
        step.getVotersCount() > 0 && Set.copyOf(all).size() == all.size(),
        "a group needs a voter, and no node may be listed twice");
    all.forEach(nodeId -> node(nodeId, catalog));
  }
}
