package io.quorate.storage.cluster.catalog;

import com.google.protobuf.MessageLite;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.placement.Placement;
import io.quorate.model.secret.Passwords;
import io.quorate.proto.auth.Role;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.runtime.settings.Secret;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import io.quorate.storage.data.command.Command.Guard;
import io.quorate.storage.data.command.Command.Mutation;
import io.quorate.storage.platform.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;

/**
 * The initial content of a cluster's catalog, as one transaction that only commits on an empty
 * catalog, so two racing leaders create one cluster. Pure; random values and the time are passed
 * in.
 *
 * @param nodes the initial nodes, ascending by id, with the incarnations seen so far
 * @param metaMembers voters of group {@code meta}
 * @param bootstrap has the passwords of the two users {@code admin}: staff, and the owner of the
 *     tenant {@code default}
 */
public record BootstrapPlan(
    String clusterId,
    String clusterName,
    List<NodeRecord> nodes,
    List<String> metaMembers,
    NodeConfig.Bootstrap bootstrap,
    SigningKeyRecord signingKey,
    long nowMs) {

  public static final int DEFAULT_TENANT_ID = 2;

  /** The keys of the users that a new cluster has. */
  public static final List<String> USERS =
      List.of(
          CatalogKeys.user(Principal.SYSTEM_TENANT_ID, "admin"),
          CatalogKeys.user(DEFAULT_TENANT_ID, "admin"));

  static final String DEFAULT_TENANT = "default";
  private static final long FIRST_EPOCH = 1;

  public BootstrapPlan {
    nodes = List.copyOf(nodes);
    metaMembers = List.copyOf(metaMembers);
  }

  public CatalogUpdate transaction() {
    List<Mutation> puts = new ArrayList<>();
    put(
        puts,
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder()
            .setClusterId(clusterId)
            .setName(clusterName)
            .setAutopilot(true)
            .setCreatedAtMs(nowMs)
            .setFormatLevel(FormatLevel.SUPPORTED.number())
            .build());
    put(puts, CatalogKeys.EPOCH, new ByteWriter(8).i64(FIRST_EPOCH).toByteArray());
    for (NodeRecord node : nodes) {
      put(puts, CatalogKeys.node(node.getNodeId()), node);
    }
    put(puts, CatalogKeys.signingKey(signingKey.getKeyId()), signingKey);
    groups(puts);
    tenant(puts, Principal.SYSTEM_TENANT_ID, Principal.SYSTEM_TENANT, 0);
    admin(puts, Principal.SYSTEM_TENANT_ID, Role.ADMIN, 0);
    tenant(puts, DEFAULT_TENANT_ID, DEFAULT_TENANT, bootstrap.defaultShards());
    admin(puts, DEFAULT_TENANT_ID, Role.OWNER, 1);
    Guard empty = new Guard(CatalogKeys.bytes(CatalogKeys.CLUSTER), 0);
    return new CatalogUpdate(List.of(empty), puts);
  }

  private void groups(List<Mutation> puts) {
    GroupRecord meta =
        GroupRecord.newBuilder().setGroupId(CatalogKeys.GROUP).addAllReplicas(metaMembers).build();
    put(puts, CatalogKeys.group(CatalogKeys.GROUP), meta);
    List<String> nodeIds = nodes.stream().map(NodeRecord::getNodeId).toList();
    List<GroupRecord> data = Placement.groups(bootstrap.groups(), nodeIds, bootstrap.replicas());
    for (GroupRecord group : data) {
      put(puts, CatalogKeys.group(group.getGroupId()), group);
    }
    List<String> groupIds = data.stream().map(GroupRecord::getGroupId).toList();
    for (ShardRangeRecord route :
        Placement.routes(DEFAULT_TENANT_ID, bootstrap.defaultShards(), groupIds, FIRST_EPOCH)) {
      put(puts, CatalogKeys.route(route.getTenantId(), route.getFirstShard()), route);
    }
  }

  private void tenant(List<Mutation> puts, int id, String name, int shards) {
    put(
        puts,
        CatalogKeys.tenant(name),
        TenantRecord.newBuilder()
            .setTenantId(id)
            .setName(name)
            .setShards(shards)
            .setCreatedAtMs(nowMs)
            .build());
  }

  private void admin(List<Mutation> puts, int tenantId, Role role, int hashIndex) {
    List<Secret> hashes = bootstrap.adminPasswordHashes();
    UserRecord user =
        UserRecord.newBuilder()
            .setTenantId(tenantId)
            .setUsername("admin")
            .setPasswordHash(
                hashIndex < hashes.size()
                    ? hashes.get(hashIndex).reveal()
                    : Passwords.UNUSABLE_HASH)
            .addRoles(role.id())
            .setCreatedAtMs(nowMs)
            .build();
    put(puts, CatalogKeys.user(tenantId, "admin"), user);
  }

  private static void put(List<Mutation> puts, String key, MessageLite message) {
    put(puts, key, message.toByteArray());
  }

  private static void put(List<Mutation> puts, String key, byte[] value) {
    puts.add(new Mutation(CatalogKeys.bytes(key), false, value));
  }
}
