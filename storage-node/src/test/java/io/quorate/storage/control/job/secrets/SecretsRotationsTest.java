package io.quorate.storage.control.job.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MachineRequest.Action;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RotationPlan;
import io.quorate.internal.v1.SecretsStage.Phase;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.machine.MachineTokens;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.Passwords;
import io.quorate.storage.service.machine.SecretsFindings;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The decisions of the job that replaces the secrets. */
final class SecretsRotationsTest {
  private final RotationCluster cluster = new RotationCluster();

  @Test
  void theFirstTransactionExpelsAndReplacesEvenPendingSigningKeys() {
    for (int i = 0; i < 16; i++) {
      cluster.records.put(
          CatalogKeys.signingKey("old" + i),
          SigningKeyRecord.newBuilder().setKeyId("old" + i).setSignsFromMs(Long.MAX_VALUE).build());
    }

    cluster.begin(cluster.plan("h3"));

    assertThat(cluster.machines()).containsExactly("h1", "h2", "h4");
    assertThat(cluster.signingKeyIds()).containsExactly("k1");
    assertThat(cluster.now().cluster().getRequiresMachineKeys()).isTrue();
  }

  @Test
  void aJoinThatWasRecordedEarlierCantBeRepeated() {
    ByteString secret = ByteString.copyFromUtf8("secret");
    CatalogChange.Builder token = CatalogChange.newBuilder();
    token.getMachineBuilder().getCreateTokenBuilder().setDigest(MachineTokens.digest(secret));
    cluster.change(token);
    cluster.join("h3", secret);

    cluster.begin(cluster.plan("h4"));
    cluster.settle();

    assertThatThrownBy(() -> cluster.join("h3", secret)).hasMessageContaining("was revoked");
  }

  @Test
  void aPhaseWaitsForEveryMachine() {
    cluster.off.add("h3");
    long jobId = cluster.begin(cluster.plan());
    cluster.nowMs += RotationCluster.TIMEOUT_MS - 1;
    cluster.settle();

    assertThat(cluster.job(jobId).getSummary().getProgress())
        .isEqualTo("accepting the new secrets: waiting for h3");
  }

  @Test
  void theEndReplacesTheSigningKeyAgainAndMakesABackupDue() {
    long jobId = cluster.begin(cluster.plan());
    List<String> first = cluster.signingKeyIds();
    cluster.settle();

    assertThat(cluster.job(jobId).getResult()).isEqualTo("ok");
    assertThat(cluster.signingKeyIds()).hasSize(1).doesNotContainAnyElementsOf(first);
    assertThat(cluster.now().tenant("system").getBackupSchedule().getNextAtMs())
        .isEqualTo(cluster.nowMs);
    assertThat(findings()).isEmpty();
  }

  @Test
  void aLeaderWithTheOldMasterKeyCantDropIt() {
    cluster.begin(cluster.plan());
    cluster.leadersMasterKey = MasterKeys.parse(MasterKeys.newKey());

    assertThatThrownBy(cluster::settle).hasMessageContaining("master key");
    assertThat(cluster.record().getStage().getKeys()).isEqualTo(Phase.USE);
  }

  @Test
  void aMachineThatIsOffGetsTheLastOfTwoGenerations() {
    cluster.off.add("h3");
    for (int i = 0; i < 2; i++) {
      long jobId = cluster.begin(cluster.plan());
      cluster.nowMs += RotationCluster.TIMEOUT_MS;
      cluster.settle();
      assertThat(cluster.job(jobId).getResult()).isEqualTo("ok");
    }
    assertThat(findings()).containsExactly("secrets_lagging");
    assertThat(cluster.send("h3", Action.STATUS).getSealed().getEnvelope().toStringUtf8())
        .isEqualTo("h32");

    cluster.send("h3", Action.CONFIRM_SECRETS);
    assertThat(findings()).isEmpty();
  }

  @Test
  void aMachineThatAGroupNeedsIsAwaited() {
    long jobId = cluster.begin(cluster.plan("h4"));
    cluster.off.add("h2");
    cluster.nowMs += 10 * RotationCluster.TIMEOUT_MS;
    cluster.settle();

    assertThat(cluster.job(jobId).getSummary().getProgress())
        .endsWith("waiting for h2, because otherwise meta would have no quorum");
  }

  @Test
  void aRemovedMachineIsNoLongerAwaited() {
    cluster.off.add("h3");
    long jobId = cluster.begin(cluster.plan());
    CatalogChange.Builder removal = CatalogChange.newBuilder();
    removal.getMachineBuilder().setRemove("h3");
    cluster.change(removal);
    cluster.settle();

    assertThat(cluster.job(jobId).getResult()).isEqualTo("ok");
    assertThat(cluster.now().getBytes(CatalogKeys.machineSecrets("h3"))).isEmpty();
  }

  @Test
  void onlyTheAuthorityWaitsForTheClients() {
    long jobId = cluster.begin(cluster.plan().setAwaitsClients(true));
    cluster.settle();
    assertThat(cluster.record().getStage().getKeys()).isEqualTo(Phase.DROP);
    assertThat(cluster.record().getStage().getAuthority()).isEqualTo(Phase.ACCEPT);
    assertThat(cluster.job(jobId).getSummary().getProgress()).contains("--clients-ready");

    cluster.send("h2", Action.CONFIRM_CLIENTS);
    cluster.settle();
    assertThat(cluster.job(jobId).getResult()).isEqualTo("ok");
  }

  @Test
  void aMachineThatHasJoinedSinceTheConfirmationRejectsThePlan() {
    RotationPlan.Builder plan = cluster.plan("h3");
    cluster.add("h5");

    assertThatThrownBy(() -> cluster.begin(plan)).hasMessageContaining("machines have changed");
    assertThat(cluster.machines()).contains("h3");
  }

  @Test
  void aRecipientWithAnotherKeyRejectsThePlan() {
    RotationPlan.Builder plan = cluster.plan();
    plan.getRecipientsBuilder(1).setPublicKey(plan.getRecipients(2).getPublicKey());

    assertThatThrownBy(() -> cluster.begin(plan)).hasMessageContaining("machines have changed");
  }

  @Test
  void aPlanNeedsTheKeyOfItsMachine() {
    assertThatThrownBy(() -> cluster.begin(cluster.plan(), "h2"))
        .hasMessageContaining("has signed the plan");
  }

  @Test
  void aPlanIsUsedOnce() {
    RotationPlan.Builder plan = cluster.plan();
    cluster.begin(plan);

    assertThatThrownBy(() -> cluster.begin(plan)).hasMessageContaining("changed meanwhile");
  }

  @Test
  void aSecondExpulsionTakesOverTheJobAndItsNodes() {
    long first = cluster.begin(cluster.plan("h3"));
    long second = cluster.begin(cluster.plan("h4"));

    assertThat(cluster.job(first).getResult()).isEqualTo("cancelled");
    assertThat(cluster.job(second).getSecrets().getRetiringList()).containsExactly("h3", "h4");
  }

  @Test
  void aCancelledJobIsReportedUntilAnotherEnds() {
    CatalogChange.Builder cancel = CatalogChange.newBuilder();
    cancel.getCancelJobBuilder().setJobId(cluster.begin(cluster.plan()));
    cluster.change(cancel);
    cluster.settle();
    assertThat(findings()).containsExactly("secrets_unfinished");

    cluster.begin(cluster.plan());
    cluster.settle();
    assertThat(findings()).isEmpty();
  }

  @Test
  void anExpelledNodeIsDrainedAndThenRemoved() {
    long jobId = cluster.begin(cluster.plan("h4"));
    cluster.settle();
    JobRecord drain = cluster.job(jobId + 1);
    assertThat(drain.getKind()).isEqualTo("node.drain");
    assertThat(cluster.job(jobId).getSummary().getProgress())
        .isEqualTo("moving the replicas of h4");

    cluster.setVoters("h1", "h2", "h3");
    cluster.records.put(
        CatalogKeys.runningJob(drain.getJobId()), drain.toBuilder().clearChanging().build());
    cluster.settle();
    assertThat(cluster.job(jobId).getResult()).isEqualTo("ok");
    assertThat(cluster.view().getNodesList())
        .extracting(NodeRecord::getNodeId)
        .containsExactly("h1", "h2", "h3");
  }

  @Test
  void withoutASpareNodeTheJobEndsWithAdvice() {
    long jobId = cluster.begin(cluster.plan("h3", "h4"));
    cluster.settle();

    assertThat(cluster.job(jobId).getResult()).isEqualTo("ok");
    assertThat(cluster.job(jobId).getWarning()).contains("--replace h4").doesNotContain("h3 still");
  }

  @Test
  void onlyAFirstPasswordIsReplaced() {
    UserRecord.Builder user = UserRecord.newBuilder().setTenantId(1).setPasswordHash("old");
    cluster.records.put(CatalogKeys.user(1, "admin"), user.setUsername("admin").build());
    cluster.records.put(CatalogKeys.user(1, "ann"), user.setUsername("ann").build());
    cluster.records.put(
        CatalogKeys.user(1, "recovery-0a1b"),
        user.setUsername("recovery-0a1b").setPasswordSetAtMs(1).build());

    cluster.begin(cluster.plan("h3").setPasswordHash("new"));

    assertThat(cluster.record().getResetUsersList()).containsExactly("system/admin");
    assertThat(cluster.now().listWritten(CatalogKeys.USERS, UserRecord.parser()))
        .extracting(UserRecord::getPasswordHash)
        .containsExactly("new", "old", "old");
  }

  @Test
  void theTenantDefaultDoesNotGetTheNewPasswordOfSystem() {
    cluster.records.put(
        CatalogKeys.tenant("default"),
        TenantRecord.newBuilder().setTenantId(2).setName("default").build());
    cluster.records.put(
        CatalogKeys.user(2, "admin"),
        UserRecord.newBuilder().setTenantId(2).setUsername("admin").setPasswordHash("old").build());

    cluster.begin(cluster.plan("h3").setPasswordHash("new"));

    assertThat(cluster.now().listWritten(CatalogKeys.USERS, UserRecord.parser()))
        .extracting(UserRecord::getPasswordHash)
        .containsExactly(Passwords.UNUSABLE_HASH);
  }

  private List<String> findings() {
    return SecretsFindings.of(cluster.view()).stream().map(Finding::getCode).toList();
  }
}
