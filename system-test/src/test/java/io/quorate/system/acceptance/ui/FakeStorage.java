package io.quorate.system.acceptance.ui;

import com.google.protobuf.ByteString;
import com.password4j.Argon2Function;
import com.password4j.types.Argon2;
import io.quorate.gateway.fake.FakeIdentity;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.ScrubRequest;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.proto.error.QuorateException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What three fake nodes agree on: a catalog, users, and groups whose logs grow with the clock. Only
 * as clever as the admin UI can see. Thread-safe.
 */
final class FakeStorage {
  private static final int REPLICAS = 3;

  static final String PASSWORD = "correct horse";

  private static final String CLUSTER_ID = "0b9f7a52-6f0e-4d55-9f2b-0c1d2e3f4a5b";
  private static final long GIB = 1L << 30;

  private final List<String> nodes;
  private final List<String> groups;
  private final long startedAtMs = System.currentTimeMillis();
  private final Map<String, String> leaders = new LinkedHashMap<>();
  private final Map<String, Long> terms = new LinkedHashMap<>();
  private final List<SnapshotInfo> snapshots = new ArrayList<>();
  private final Map<String, ScrubStatus> scrubs = new LinkedHashMap<>();
  private final FakeIdentity identity = new FakeIdentity(Clock.systemUTC());
  private final CatalogView.Builder catalog = CatalogView.newBuilder();

  FakeStorage(int nodeCount, int dataGroups) {
    nodes = IntStream.rangeClosed(1, nodeCount).mapToObj(i -> "n" + i).toList();
    groups =
        Stream.concat(
                Stream.of("meta"), IntStream.rangeClosed(1, dataGroups).mapToObj(i -> "g" + i))
            .toList();
    for (int i = 0; i < groups.size(); i++) {
      leaders.put(groups.get(i), nodes.get(i % nodes.size()));
      terms.put(groups.get(i), 2L);
    }
    addUser("system", 1, "admin", "admin");
    addUser("system", 1, "viewer", "viewer");
    addUser("system", 1, "guest", "none");
    addUser("system", 1, "novice", "viewer");
    identity.add(
        "system",
        identity.user("system", "novice").toBuilder().setOneTimeUntilMs(Long.MAX_VALUE).build());
    catalog
        .setRevision(1)
        .setEpoch(3)
        .setCluster(ClusterRecord.newBuilder().setClusterId(CLUSTER_ID).setName("dev"))
        .addTenants(TenantRecord.newBuilder().setTenantId(1).setName("system"))
        .addTenants(TenantRecord.newBuilder().setTenantId(2).setName("default").setShards(16))
        .addSigningKeys(signingKey());
    for (String group : groups) {
      catalog.addGroups(GroupRecord.newBuilder().setGroupId(group).addAllReplicas(replicas(group)));
    }
  }

  List<String> nodes() {
    return nodes;
  }

  /** Groups are called g1 and so on, after the catalog's. */
  private static int position(String group) {
    return group.equals("meta") ? 0 : Integer.parseInt(group.substring(1));
  }

  /** The nodes of a group, in the order of their names. */
  private List<String> replicas(String group) {
    int first = position(group);
    return IntStream.range(first, first + REPLICAS)
        .mapToObj(i -> nodes.get(i % nodes.size()))
        .sorted()
        .toList();
  }

  void setAddress(String nodeId, String address) {
    catalog.addNodes(NodeRecord.newBuilder().setNodeId(nodeId).setAddress(address));
  }

  CatalogView catalog() {
    return catalog.build();
  }

  FakeIdentity identity() {
    return identity;
  }

  Optional<UserRecord> user(String tenant, String name) {
    try {
      return Optional.of(identity.user(tenant, name));
    } catch (QuorateException unknown) {
      return Optional.empty();
    }
  }

  synchronized String transfer(String group, String target) {
    String leader = target.isEmpty() ? "n3" : target;
    leaders.put(group, leader);
    terms.merge(group, 1L, Long::sum);
    return leader;
  }

  synchronized SnapshotInfo snapshot(String group, String node) {
    long index = index(group);
    SnapshotInfo made =
        SnapshotInfo.newBuilder()
            .setSnapshotId(group + "-" + index)
            .setGroupId(group)
            .setNodeId(node)
            .setIndex(index)
            .setTerm(terms.get(group))
            .setRevision(index - 20)
            .setKeys(48_213)
            .setSizeBytes(13_400_000)
            .setChecksum(checksum(group, index))
            .setCreatedAtMs(System.currentTimeMillis())
            .build();
    snapshots.add(made);
    return made;
  }

  synchronized ListSnapshotsResponse snapshots(String group, String node) {
    ListSnapshotsResponse.Builder list = ListSnapshotsResponse.newBuilder();
    snapshots.stream()
        .filter(made -> made.getGroupId().equals(group) && made.getNodeId().equals(node))
        .forEach(list::addSnapshots);
    return list.build();
  }

  /** A scrub runs until the next request for its status. The one on n2 finds damage. */
  synchronized ScrubStatus scrub(ScrubRequest request, String node) {
    String replica = request.getGroupId() + "/" + node;
    ScrubStatus.Builder status = ScrubStatus.newBuilder().setState("idle");
    if (!request.getStart()) {
      return scrubs.getOrDefault(replica, status.build());
    }
    status.setEndedAtMs(System.currentTimeMillis()).setDurationMs(3_000).setBytes(13_400_000);
    if (node.equals("n2")) {
      status.setFoundDamage(true).addDamagedFiles("store").addDamagedFiles("log");
    }
    scrubs.put(replica, status.build());
    return ScrubStatus.newBuilder().setState("running").build();
  }

  synchronized NodeStatus status(String nodeId) {
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .setNodeId(nodeId)
            .setVersion("0.1.0")
            .setUptimeMs(System.currentTimeMillis() - startedAtMs + 5_000_000)
            .setClusterId(CLUSTER_ID)
            .setDiskFreeBytes(61 * GIB)
            .setDiskTotalBytes(100 * GIB);
    groups.stream()
        .filter(group -> replicas(group).contains(nodeId))
        .forEach(group -> status.addReplicas(replica(group, nodeId)));
    return status.build();
  }

  private ReplicaStatus replica(String group, String nodeId) {
    long index = index(group);
    String leader = leaders.get(group);
    // n3 is a little behind, as some replica always is.
    long behind = nodeId.equals("n3") && !leader.equals("n3") ? 40 + index % 30 : 0;
    ReplicaStatus.Builder replica =
        ReplicaStatus.newBuilder()
            .setGroupId(group)
            .setRole(nodeId.equals(leader) ? "leader" : "follower")
            .setTerm(terms.get(group))
            .setLeaderId(leader)
            .setCommittedIndex(index - behind)
            .setAppliedIndex(index - behind - behind / 2)
            .setLogFirstIndex(index - 4_000)
            .setLogLastIndex(index - behind)
            .setLogBytes(1_900_000)
            .setRevision(index - 20)
            .setKeys(48_213)
            .setSizeBytes(13_400_000)
            .setChecksum(checksum(group, index - behind - behind / 2))
            .setSnapshotIndex(index - 4_000);
    if (nodeId.equals(leader)) {
      for (String member : replicas(group)) {
        long lag = member.equals("n3") && !leader.equals("n3") ? 40 + index % 30 : 0;
        replica.addMembers(
            MemberStatus.newBuilder()
                .setNodeId(member)
                .setMatchIndex(index - lag)
                .setNextIndex(index - lag + 1)
                .setLagEntries(lag)
                .setAlive(true));
      }
    }
    return replica.build();
  }

  /** Grows by some entries a second, in steps, so that replicas asked together agree. */
  private long index(String group) {
    long seconds = (System.currentTimeMillis() - startedAtMs) / 2_000;
    return 120_000 + position(group) * 7_919L + seconds * (3 + position(group));
  }

  private static long checksum(String group, long index) {
    return (group.hashCode() * 0x9E3779B97F4A7C15L) ^ (index * 0xC2B2AE3D27D4EB4FL);
  }

  private void addUser(String tenant, int tenantId, String name, String role) {
    String hash = Argon2Function.getInstance(8_192, 1, 1, 32, Argon2.ID).hash(PASSWORD).getResult();
    identity.add(
        tenant,
        UserRecord.newBuilder()
            .setTenantId(tenantId)
            .setUsername(name)
            .setPasswordHash(hash)
            .addRoles(role)
            .build());
  }

  private static SigningKeyRecord signingKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      KeyPair pair = generator.generateKeyPair();
      return SigningKeyRecord.newBuilder()
          .setKeyId("k1")
          .setPublicKey(ByteString.copyFrom(pair.getPublic().getEncoded()))
          .setPrivateKey(ByteString.copyFrom(pair.getPrivate().getEncoded()))
          .setCreatedAtMs(1)
          .build();
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
