package io.quorate.storage.cluster.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.AdmittedMachine;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeys;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import io.quorate.storage.data.command.Command.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SigningKeyPlanTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final long MINUTE = TimeUnit.MINUTES.toMillis(1);
  private static final MasterKeys OLD = MasterKeys.parse(MasterKeys.newKey());
  private static final SigningKeyRecord KEY = SigningKeys.generate(NOW, OLD);

  private static SigningKeyRecord next(long signsFromMs) {
    return KEY.toBuilder().setKeyId("next").setCreatedAtMs(NOW).setSignsFromMs(signsFromMs).build();
  }

  private static CatalogContent catalog(SigningKeyRecord... keys) {
    List<CatalogRecord> records = new ArrayList<>();
    for (SigningKeyRecord key : keys) {
      records.add(new CatalogRecord(CatalogKeys.signingKey(key.getKeyId()), key.toByteArray(), 7));
    }
    return CatalogContent.of(9, records);
  }

  private static Mutation onlyChange(Optional<CatalogUpdate> plan) {
    assertThat(plan).isPresent();
    assertThat(plan.get().guards()).singleElement().matches(guard -> guard.modRevision() == 7);
    assertThat(plan.get().mutations()).hasSize(1);
    return plan.get().mutations().get(0);
  }

  @Test
  void aKeyInUseIsLeftAlone() {
    assertThat(KEY.getPrivateKey()).isEmpty();
    assertThat(plan(catalog(KEY), OLD, NOW)).isEmpty();
    CatalogContent both = catalog(KEY, next(NOW + 10 * MINUTE));
    assertThat(plan(both, OLD, NOW + 14 * MINUTE)).isEmpty();
  }

  @Test
  void aReplacedKeyLosesItsPrivatePartAndGoesWithItsLastToken() throws Exception {
    CatalogContent both = catalog(KEY, next(NOW + 10 * MINUTE));
    Mutation stripped = onlyChange(plan(both, OLD, NOW + 16 * MINUTE));
    SigningKeyRecord verifying = SigningKeyRecord.parseFrom(stripped.value());
    assertThat(verifying).isEqualTo(KEY.toBuilder().clearSealedPrivateKey().build());

    CatalogContent later = catalog(verifying, next(NOW + 10 * MINUTE));
    long lastTokenEndsMs = NOW + 10 * MINUTE + TimeUnit.HOURS.toMillis(12);
    assertThat(plan(later, OLD, lastTokenEndsMs)).isEmpty();
    Mutation gone = onlyChange(plan(later, OLD, lastTokenEndsMs + 6 * MINUTE));
    assertThat(gone.delete()).isTrue();
  }

  @Test
  void aRevokedKeyGoesWhenItsSuccessorSigns() {
    SigningKeyRecord successor = next(NOW + MINUTE).toBuilder().setRevokesOlder(true).build();
    CatalogContent both = catalog(KEY, successor);
    assertThat(plan(both, OLD, NOW + MINUTE - 1)).isEmpty();
    Mutation gone = onlyChange(plan(both, OLD, NOW + MINUTE));
    assertThat(gone.delete()).isTrue();
    assertThat(gone.key()).isEqualTo(CatalogKeys.bytes(CatalogKeys.signingKey(KEY.getKeyId())));
  }

  @Test
  void secretsAreSealedAgainUnderANewMasterKey() throws Exception {
    String newLine = MasterKeys.newKey();
    String oldLine = MasterKeys.newKey();
    SigningKeyRecord key = SigningKeys.generate(NOW, MasterKeys.parse(oldLine));
    MasterKeys both = MasterKeys.parse(newLine + "\n" + oldLine);
    Mutation change = onlyChange(plan(catalog(key), both, NOW));
    SigningKeyRecord resealed = SigningKeyRecord.parseFrom(change.value());
    String name = CatalogKeys.signingKey(key.getKeyId());
    assertThat(MasterKeys.parse(newLine).open(name, resealed.getSealedPrivateKey().toByteArray()))
        .isEqualTo(both.open(name, key.getSealedPrivateKey().toByteArray()));
    assertThat(plan(catalog(resealed), both, NOW)).isEmpty();
  }

  @Test
  void aKeyInTheClearIsSealedOnceThereIsAMasterKey() throws Exception {
    SigningKeyRecord clear =
        KEY.toBuilder()
            .clearSealedPrivateKey()
            .setPrivateKey(ByteString.copyFromUtf8("der"))
            .build();
    Mutation change = onlyChange(plan(catalog(clear), OLD, NOW));
    assertThat(SigningKeyRecord.parseFrom(change.value()).getPrivateKey()).isEmpty();
  }

  @Test
  void aCloneReplacesAllKeysOnceEvenIfItsClockIsBehind() throws Exception {
    ClusterTime time = ClusterTime.exactly(NOW);
    long clonedAtMs = NOW + 1;

    List<Mutation> changes =
        SigningKeyPlan.plan(catalog(KEY, next(NOW + MINUTE)), OLD, time, clonedAtMs)
            .orElseThrow()
            .mutations();

    assertThat(changes).extracting(Mutation::delete).containsExactly(false, true, true);
    SigningKeyRecord own = SigningKeyRecord.parseFrom(changes.getFirst().value());
    assertThat(own.getRevokesOlder()).as("which ends the sessions of etcd's API").isTrue();
    assertThat(SigningKeyPlan.plan(catalog(own), OLD, time, clonedAtMs)).isEmpty();
  }

  @Test
  void anOldKeyIsDueToBeReplaced() {
    assertThat(SigningKeyPlan.isRotationDue(catalog(KEY), NOW + TimeUnit.DAYS.toMillis(89)))
        .isFalse();
    assertThat(SigningKeyPlan.isRotationDue(catalog(KEY), NOW + TimeUnit.DAYS.toMillis(91)))
        .isTrue();
  }

  @Test
  void noKeyIsRetiredByATimeThatIsInDoubt() {
    long aheadMs = NOW + 1_000_000 * MINUTE;
    assertThat(
            SigningKeyPlan.plan(
                catalog(KEY, next(NOW + MINUTE)), OLD, new ClusterTime(NOW, aheadMs, aheadMs), 0))
        .isEmpty();
  }

  @Test
  void keysUnderADroppedMasterKeyAreReplacedOnlyAfterARecovery() {
    MasterKeys current = MasterKeys.parse(MasterKeys.newKey());

    assertThat(plan(ofMachines(NOW + 1), current, NOW + MINUTE).orElseThrow().mutations())
        .extracting(Mutation::delete)
        .containsExactly(false, true);
    assertThat(plan(ofMachines(NOW + 1), OLD, NOW + MINUTE)).isEmpty();
    assertThatThrownBy(() -> plan(ofMachines(0), current, NOW + MINUTE))
        .hasMessageContaining("not among this process's master keys");
  }

  private static CatalogContent ofMachines(long recoveredAtMs) {
    byte[] cluster =
        ClusterRecord.newBuilder().setRecoveredAtMs(recoveredAtMs).build().toByteArray();
    byte[] machine = AdmittedMachine.newBuilder().setName("h1").build().toByteArray();
    return CatalogContent.of(
        9,
        List.of(
            new CatalogRecord(CatalogKeys.admittedMachine("h1"), machine, 7),
            new CatalogRecord(CatalogKeys.CLUSTER, cluster, 7),
            new CatalogRecord(CatalogKeys.signingKey(KEY.getKeyId()), KEY.toByteArray(), 7)));
  }

  private static Optional<CatalogUpdate> plan(CatalogContent catalog, MasterKeys keys, long nowMs) {
    return SigningKeyPlan.plan(catalog, keys, ClusterTime.exactly(nowMs), 0);
  }
}
