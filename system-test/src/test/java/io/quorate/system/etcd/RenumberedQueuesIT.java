package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.v3.CampaignRequest;
import io.quorate.etcd.v3.CampaignResponse;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.LeaderKey;
import io.quorate.etcd.v3.LockRequest;
import io.quorate.etcd.v3.LockResponse;
import io.quorate.etcd.v3.ProclaimRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.ResignRequest;
import io.quorate.etcd.v3.UnlockRequest;
import io.quorate.system.harness.Await;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks and elections whose keys get new create revisions while their clients use them. */
@SlowTest
@Tag(Suite.MIGRATION)
final class RenumberedQueuesIT {
  private static final String ELECTION = "v3electionpb.Election/";

  @AutoClose private static EtcdCluster etcd;
  @AutoClose private final EtcdClient client = etcd.client();

  @BeforeAll
  static void start() throws Exception {
    etcd = EtcdCluster.start("renumbered-queues", 1, false);
  }

  @Test
  void aLeaderProclaimsAndResignsAndTheWaiterFollows() throws Exception {
    LeaderKey leader = campaign("a", 0);
    try (var waiter = client.open(ELECTION + "Campaign", CampaignResponse.getDefaultInstance())) {
      waiter.sendLast(CampaignRequest.newBuilder().setName(bytes("a")).build());
      Await.until(
          "the waiter has a key",
          Await.PATIENCE,
          () -> keys("a").size() == 2 ? Optional.empty() : Optional.of("it has none"));
      KeyValue second =
          keys("a").stream()
              .filter(key -> key.getLease() != leader.getLease())
              .findFirst()
              .orElseThrow();
      raise();

      proclaim(leader);
      assertThat(keys("a")).extracting(KeyValue::getValue).contains(bytes("proclaimed"));
      LeaderKey notFirst =
          leader.toBuilder()
              .setKey(second.getKey())
              .setRev(second.getCreateRevision())
              .setLease(second.getLease())
              .build();
      assertThatThrownBy(() -> proclaim(notFirst)).hasMessageContaining("not leader");
      resign(leader);

      long elected = waiter.next().getLeader().getRev();
      assertThat(keys("a")).extracting(KeyValue::getCreateRevision).containsExactly(elected);
    }
  }

  @Test
  void aRepeatedResignationDoesNotEndALaterTerm() throws Exception {
    LeaderKey old = campaign("b", 0);
    raise();
    resign(old);
    assertThat(keys("b")).isEmpty();
    campaign("b", old.getLease());

    resign(old);

    assertThat(keys("b")).hasSize(1);
  }

  @Test
  void aLockIsReleased() throws Exception {
    LockResponse held =
        client.call(
            "v3lockpb.Lock/Lock",
            LockRequest.newBuilder().setName(bytes("c")).build(),
            LockResponse.getDefaultInstance());
    raise();

    client.call(
        "v3lockpb.Lock/Unlock",
        UnlockRequest.newBuilder().setKey(held.getKey()).build(),
        HeaderResponse.getDefaultInstance());

    assertThat(keys("c")).isEmpty();
  }

  private static void raise() throws IOException {
    etcd.staff("cluster raise-revisions --yes").orFail();
  }

  private LeaderKey campaign(String name, long lease) {
    CampaignRequest request =
        CampaignRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
    return client
        .call(ELECTION + "Campaign", request, CampaignResponse.getDefaultInstance())
        .getLeader();
  }

  private void proclaim(LeaderKey leader) {
    client.call(
        ELECTION + "Proclaim",
        ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes("proclaimed")).build(),
        HeaderResponse.getDefaultInstance());
  }

  private void resign(LeaderKey leader) {
    client.call(
        ELECTION + "Resign",
        ResignRequest.newBuilder().setLeader(leader).build(),
        HeaderResponse.getDefaultInstance());
  }

  private List<KeyValue> keys(String name) {
    return client
        .range(RangeRequest.newBuilder().setKey(bytes(name + "/")).setRangeEnd(bytes(name + "0")))
        .getKvsList();
  }
}
