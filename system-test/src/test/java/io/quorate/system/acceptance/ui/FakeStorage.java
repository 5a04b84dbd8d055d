package io.quorate.system.acceptance.ui;

import com.google.protobuf.ByteString;
import com.password4j.Argon2Function;
import com.password4j.types.Argon2;
import io.quorate.client.admin.BackupInfo;
import io.quorate.gateway.fake.FakeCluster;
import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.proto.admin.ApiJson;
import io.vertx.core.Vertx;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Sets up the gateway's fake storage nodes for the admin UI: users, a backup, and groups whose logs
 * grow with the clock.
 */
final class FakeStorage {
  static final String PASSWORD = "correct horse";

  private static final int REPLICAS = 3;
  private static final long GIB = 1L << 30;
  private static final long STEP_MS = 2_000;
  private static final String BACKUP =
      """
      {"format":1,"backup_id":"acme-20261231-3f9a1c-12","cluster_id":"c","tenant":"acme","shards":16,
       "created_at":"2026-12-31T03:00:00Z","keys":1234567,"size_bytes":987654321,"scheduled":true,
       "parts":[]}
      """;

  private FakeStorage() {}

  static FakeCluster start(
      Vertx vertx,
      int nodeCount,
      int dataGroups,
      BiConsumer<TestCluster, CatalogView.Builder> setUp) {
    TestCluster state = new TestCluster(nodeCount, dataGroups, REPLICAS);
    FakeCluster cluster =
        new FakeCluster(
            vertx,
            state,
            catalog -> {
              catalog.getClusterBuilder().setName("dev");
              catalog.addTenantsBuilder(0).setTenantId(1).setName("system");
              catalog.addSigningKeys(signingKey());
              setUp.accept(state, catalog);
            });
    FakeNodes nodes = cluster.services();
    nodes.backups.add(ApiJson.decode(ByteString.copyFromUtf8(BACKUP), BackupInfo.class));
    nodes.identity.add("system", user("admin", "admin").build());
    nodes.identity.add("system", user("viewer", "viewer").build());
    nodes.identity.add("system", user("guest", "none").build());
    nodes.identity.add(
        "system", user("novice", "viewer").setOneTimeUntilMs(Long.MAX_VALUE).build());
    AtomicLong steps = new AtomicLong();
    grow(state, 0);
    vertx.setPeriodic(STEP_MS, timer -> grow(state, steps.incrementAndGet()));
    return cluster;
  }

  /** Advances all nodes at once, so that replicas that are asked together agree. */
  private static void grow(TestCluster state, long step) {
    synchronized (state) {
      state.nodes.forEach((nodeId, node) -> {
        node.setUptimeMs(5_000_000 + step * STEP_MS)
            .setDiskFreeBytes(61 * GIB)
            .setDiskTotalBytes(100 * GIB);
        for (ReplicaStatus.Builder replica : node.getReplicasBuilderList()) {
          long position = state.groups.indexOf(replica.getGroupId());
          grow(replica, nodeId, 120_000 + position * 7_919 + step * (3 + position));
        }
      });
    }
  }

  private static void grow(ReplicaStatus.Builder replica, String nodeId, long index) {
    // n3 is a little behind, as some replica always is.
    long lagOfN3 = replica.getLeaderId().equals("n3") ? 0 : 40 + index % 30;
    long behind = nodeId.equals("n3") ? lagOfN3 : 0;
    long applied = index - behind - behind / 2;
    replica
        .setCommittedIndex(index - behind)
        .setAppliedIndex(applied)
        .setLogFirstIndex(index - 4_000)
        .setLogLastIndex(index - behind)
        .setLogBytes(1_900_000)
        .setRevision(index - 20)
        .setKeys(48_213)
        .setSizeBytes(13_400_000)
        .setChecksum(applied * 0xC2B2AE3D27D4EB4FL)
        .setSnapshotIndex(index - 4_000);
    for (MemberStatus.Builder member : replica.getMembersBuilderList()) {
      long lag = member.getNodeId().equals("n3") ? lagOfN3 : 0;
      member.setMatchIndex(index - lag).setNextIndex(index - lag + 1).setLagEntries(lag);
    }
  }

  private static UserRecord.Builder user(String name, String role) {
    String hash = Argon2Function.getInstance(8_192, 1, 1, 32, Argon2.ID).hash(PASSWORD).getResult();
    return UserRecord.newBuilder()
        .setTenantId(1)
        .setUsername(name)
        .setPasswordHash(hash)
        .addRoles(role);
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
