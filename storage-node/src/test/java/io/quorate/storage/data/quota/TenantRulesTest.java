package io.quorate.storage.data.quota;

import static io.quorate.proto.op.Operation.Ingest.Mode.IF_ABSENT;
import static io.quorate.proto.op.Operation.Ingest.Mode.OVERWRITE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.RateQuota;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.internal.v1.VersionRule;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.catalog.VersionRuleRecords;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.SortedBlock;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.command.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a tenant may still do when it stores as much as it may. */
class TenantRulesTest {
  private static final int TENANT = 7;

  @TempDir Path directory;
  private final UsageLedger ledger = new UsageLedger();
  private final TenantRules rules = new TenantRules(ledger);
  private MachineFixture fixture;

  @BeforeEach
  void twoKeysOfTenBytes() {
    fixture = new MachineFixture(directory);
    fixture.apply(new Command.AssignShards(TENANT, 0, 0, 1, true));
    fixture.apply(put("a", "1234"));
    fixture.apply(put("b", "1234"));
  }

  private static Operation put(String key, String value) {
    return new Operation.Put(
        TENANT, 0, 1, Condition.ALWAYS, key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  private static Operation transact(TxnStep step) {
    return new Operation.Transact(TENANT, 0, 1, new Txn(List.of(), List.of(step), List.of()));
  }

  private void limit(long maxBytes, long maxKeys) {
    StorageQuota quota =
        StorageQuota.newBuilder().setMaxBytes(maxBytes).setMaxKeys(maxKeys).build();
    learn(TenantRecord.newBuilder().setStorageQuota(quota));
  }

  private void learn(TenantRecord.Builder tenant) {
    rules.learn(
        TenantDirectory.of(
            CatalogView.newBuilder().addTenants(tenant.setTenantId(TENANT)).build()));
  }

  private @Nullable ErrorCode refusal(Operation operation) {
    Outcome.Refused refused = rules.refusalOfWrite("g1", operation, fixture.machine());
    return refused == null ? null : refused.code();
  }

  private String detail(Operation operation) {
    return Objects.requireNonNull(rules.refusalOfWrite("g1", operation, fixture.machine()))
        .detail();
  }

  @Test
  void leasesAreLimitedOfTheirOwn() {
    learn(TenantRecord.newBuilder().setRates(RateQuota.newBuilder().setLeases(2)));
    for (int id = 1; id <= 2; id++) {
      assertThat(refusal(grant(id))).isNull();
      fixture.apply(grant(id));
    }
    assertThat(refusal(grant(3))).isEqualTo(ErrorCode.TOO_MANY_LEASES);
    assertThat(refusal(put("c", "x"))).isNull();
    fixture.apply(new Operation.RevokeLease(TENANT, 0, 1, 1));
    assertThat(refusal(grant(3))).isNull();
  }

  private static Operation grant(long leaseId) {
    return new Operation.GrantLease(TENANT, 0, 1, leaseId, 60_000);
  }

  @Test
  void withRoomAnythingGoes() {
    assertThat(refusal(put("c", "x"))).isNull();
    limit(11, 3);
    assertThat(refusal(put("c", "x"))).isNull();
  }

  @Test
  void withAllBytesWhatGrowsIsRefused() {
    limit(10, 0);
    ErrorCode full = ErrorCode.STORAGE_QUOTA_EXCEEDED;
    assertThat(refusal(put("c", ""))).isEqualTo(full);
    assertThat(refusal(put("a", "12345"))).isEqualTo(full);
    assertThat(refusal(transact(new TxnStep.Append("a".getBytes(UTF_8), new byte[1]))))
        .isEqualTo(full);
    assertThat(refusal(Operation.Idempotent.of(new RequestId(1, 1), put("c", "")))).isEqualTo(full);
  }

  @Test
  void withAllBytesWhatDoesNotGrowIsDone() {
    limit(10, 0);
    assertThat(refusal(put("a", "4321"))).isNull();
    assertThat(refusal(transact(new TxnStep.Increment("a".getBytes(UTF_8), 1)))).isNull();
    assertThat(refusal(new Operation.Delete(TENANT, 0, 1, Condition.ALWAYS, "a".getBytes(UTF_8))))
        .isNull();
    assertThat(refusal(new Operation.GrantLease(TENANT, 0, 1, 5, 1_000))).isNull();
    assertThat(rules.refusalOfRead(TENANT)).isNull();
  }

  @Test
  void aRefusalNamesTheUsageAndTheLimit() {
    limit(0, 2);
    assertThat(detail(put("c", ""))).startsWith("the tenant uses 2 of 2 keys; delete keys");
    limit(0, 4);
    assertThat(detail(block(OVERWRITE, "", "c", "d", "e")))
        .startsWith("the tenant uses 2 of 4 keys, and the write adds 3;");
    limit(1, 0);
    assertThat(detail(put("c", ""))).containsPattern("^the tenant uses \\d+ of 1 bytes;");
  }

  @Test
  void aRefusalNamesTheKeptBytesAndHowToFreeThem() {
    VersionRules keep =
        VersionRuleRecords.of(
            TenantRecord.newBuilder()
                .addVersionRules(VersionRule.newBuilder().setVersions(5))
                .build());
    fixture.apply(new Command.Data(put("a", "4321"), WriteContext.change(null, keep)));
    limit(10, 0);

    assertThat(detail(put("c", "")))
        .contains(
            "kept versions take " + (fixture.machine().usage(TENANT).bytes() - 10) + " bytes",
            "kv purge");
  }

  @Test
  void aPurgeOfKeysWaitsForItsFormatLevel() {
    Operation purge = Operation.Revise.purge(TENANT, 0, 1, new byte[1]);
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setFormatLevel(FormatLevel.AUTHORS.number());
    rules.learn(TenantDirectory.of(view.build()));
    assertThat(rules.refusalOfFormat(purge)).isEqualTo(ErrorCode.UNAVAILABLE);
    view.getClusterBuilder().setFormatLevel(FormatLevel.LONG_RUNNING.number());
    rules.learn(TenantDirectory.of(view.build()));
    assertThat(rules.refusalOfFormat(purge)).isNull();
  }

  @Test
  void onlyAKnownFormatLevelRejectsAWriteForGood() {
    Operation large = put("a", "x".repeat(Limits.MAX_EARLIER_VALUE_BYTES + 1));
    Operation compaction = new Operation.Revise(TENANT, 0, 1, Operation.Revise.Action.COMPACT, 1);
    assertThat(rules.refusalOfFormat(large)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(rules.refusalOfFormat(compaction)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(rules.refusalOfFormat(put("a", "x"))).isNull();

    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setFormatLevel(FormatLevel.ETCD_API.number() - 1);
    rules.learn(TenantDirectory.of(view.build()));

    assertThat(rules.refusalOfFormat(large)).isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE);
    assertThat(rules.refusalOfFormat(compaction)).isEqualTo(ErrorCode.OPERATION_UNKNOWN);
  }

  private static Operation expire(String key) {
    return transact(new TxnStep.Expire(key.getBytes(UTF_8), 1_000));
  }

  @Test
  void aChangeOfATtlWaitsForItsFormatLevel() {
    Operation expire = Operation.Idempotent.of(new RequestId(1, 1), expire("a"));
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setFormatLevel(FormatLevel.LONG_RUNNING.number());
    rules.learn(TenantDirectory.of(view.build()));
    assertThat(rules.refusalOfFormat(expire)).isEqualTo(ErrorCode.UNAVAILABLE);

    view.getClusterBuilder().setFormatLevel(FormatLevel.OPERATIONS.number());
    rules.learn(TenantDirectory.of(view.build()));
    assertThat(rules.refusalOfFormat(expire)).isNull();
  }

  @Test
  void aFullTenantCanExpireKeys() {
    limit(1, 1);
    assertThat(refusal(expire("a"))).isNull();
    assertThat(refusal(expire("absent"))).isNull();
  }

  @Test
  void withAllKeysOnlyNewOnesAreRefused() {
    limit(0, 2);
    assertThat(refusal(put("c", ""))).isEqualTo(ErrorCode.KEY_QUOTA_EXCEEDED);
    assertThat(refusal(put("a", "longer than it was"))).isNull();
  }

  private static Operation block(Operation.Ingest.Mode mode, String value, String... keys) {
    SortedBlock.Builder rows = new SortedBlock.Builder(0);
    for (String key : keys) {
      rows.add(key.getBytes(UTF_8), value.getBytes(UTF_8), 0);
    }
    return Operation.Idempotent.of(
        new RequestId(1, 1), new Operation.Ingest(TENANT, 0, 1, mode, rows.build()));
  }

  @Test
  void shardsThatAreRoutedHereCountBeforeTheGroupHasAdoptedThem() {
    ledger.answered(
        Map.of(),
        UsageTotals.newBuilder()
            .setSettled(true)
            .addTenants(TenantUsage.newBuilder().setTenantId(TENANT).setKeys(30))
            .build());
    ShardRangeRecord.Builder route =
        ShardRangeRecord.newBuilder().setTenantId(TENANT).setGroupId("g1");
    rules.learn(
        TenantDirectory.of(
            CatalogView.newBuilder()
                .addTenants(
                    TenantRecord.newBuilder()
                        .setTenantId(TENANT)
                        .setStorageQuota(StorageQuota.newBuilder().setMaxKeys(10)))
                .addRoutes(route.setEpoch(1))
                .addRoutes(route.setFirstShard(1).setLastShard(1).setEpoch(3))
                .build()));

    assertThat(refusal(put("c", "1"))).isEqualTo(ErrorCode.KEY_QUOTA_EXCEEDED);
  }

  @Test
  void theNewKeysOfABlockMustFitIntoTheQuota() {
    limit(0, 4);
    assertThat(refusal(block(OVERWRITE, "", "a", "b", "c", "d"))).isNull();
    assertThat(refusal(block(OVERWRITE, "", "c", "d", "e")))
        .isEqualTo(ErrorCode.KEY_QUOTA_EXCEEDED);
  }

  @Test
  void theBytesThatABlockAddsMustFitIntoTheQuota() {
    limit(19, 0);
    assertThat(refusal(block(OVERWRITE, "12345", "a", "b", "c"))).isNull();
    assertThat(refusal(block(OVERWRITE, "123456", "a", "b", "c")))
        .isEqualTo(ErrorCode.STORAGE_QUOTA_EXCEEDED);
    assertThat(refusal(block(IF_ABSENT, "123456", "a", "b", "c"))).isNull();
    limit(1, 1);
    assertThat(refusal(block(OVERWRITE, "4321", "a", "b"))).as("it adds nothing").isNull();
  }

  @Test
  void itRecoversByADeletion() {
    limit(10, 2);
    fixture.apply(new Operation.Delete(TENANT, 0, 1, Condition.ALWAYS, "a".getBytes(UTF_8)));
    assertThat(refusal(put("c", ""))).isNull();
  }

  @Test
  void aLostShardServesNoKeysButItsGroupRenewsLeases() {
    learn(LostShards.with(TenantRecord.getDefaultInstance(), 0, 0, true).toBuilder());
    assertThat(refusal(put("a", ""))).isEqualTo(ErrorCode.SHARD_LOST);
    assertThat(rules.refusalOfRead(get(0))).isEqualTo(ErrorCode.SHARD_LOST);
    assertThat(rules.refusalOfRead(get(1))).isNull();
    assertThat(refusal(new Operation.KeepLease(TENANT, 0, 1, 5))).isNull();
    assertThat(refusal(grant(LeaseIds.ofShard(0, 5)))).isEqualTo(ErrorCode.SHARD_LOST);
  }

  @Test
  void aLostShardAdmitsWritesWithoutEffect() {
    learn(LostShards.with(TenantRecord.getDefaultInstance(), 0, 0, true).toBuilder());
    byte[] bound = {0};
    byte[] unbounded = {};
    assertThat(refusal(new Operation.KeepLease(TENANT, 0, 1, LeaseIds.none(0)))).isNull();
    assertThat(refusal(new Operation.DeleteRange(TENANT, 0, 1, bound, bound, 1))).isNull();
    assertThat(refusal(new Operation.DeleteRange(TENANT, 0, 1, unbounded, unbounded, 1)))
        .isEqualTo(ErrorCode.SHARD_LOST);
  }

  private static ReadOperation get(int shard) {
    return new ReadOperation.Get(TENANT, shard, 1, 0, false, new byte[] {1});
  }

  @Test
  void whoIsSuspendedOrDeletedDoesNothing() {
    for (TenantRecord.Builder tenant :
        List.of(
            TenantRecord.newBuilder().setSuspended(true),
            TenantRecord.newBuilder().setRemoveAtMs(1))) {
      learn(tenant);
      assertThat(rules.refusalOfRead(TENANT)).isEqualTo(ErrorCode.TENANT_SUSPENDED);
      assertThat(refusal(put("a", ""))).isEqualTo(ErrorCode.TENANT_SUSPENDED);
      assertThat(rules.refusalOfRead(8)).isNull();
    }
    learn(TenantRecord.newBuilder());
    assertThat(rules.refusalOfRead(TENANT)).isNull();
  }

  @Test
  void aVersionThatIsKeptFreesNoBytes() {
    TenantRecord.Builder tenant =
        TenantRecord.newBuilder().setStorageQuota(StorageQuota.newBuilder().setMaxBytes(10));
    tenant.addVersionRulesBuilder().setPrefix(ByteString.copyFromUtf8("a")).setVersions(2);
    learn(tenant);

    assertThat(refusal(put("a", "4321"))).isEqualTo(ErrorCode.STORAGE_QUOTA_EXCEEDED);
    assertThat(refusal(block(OVERWRITE, "4321", "a"))).isEqualTo(ErrorCode.STORAGE_QUOTA_EXCEEDED);
    assertThat(refusal(put("a", ""))).isEqualTo(ErrorCode.STORAGE_QUOTA_EXCEEDED);
    assertThat(refusal(block(OVERWRITE, "", "a"))).isEqualTo(ErrorCode.STORAGE_QUOTA_EXCEEDED);
    assertThat(refusal(transact(new TxnStep.Increment("a".getBytes(UTF_8), 1))))
        .isEqualTo(ErrorCode.STORAGE_QUOTA_EXCEEDED);
    assertThat(refusal(transact(new TxnStep.Update("a".getBytes(UTF_8), null, null))))
        .isEqualTo(ErrorCode.STORAGE_QUOTA_EXCEEDED);
    assertThat(refusal(expire("a"))).isEqualTo(ErrorCode.STORAGE_QUOTA_EXCEEDED);
    assertThat(refusal(put("b", "4321"))).isNull();
  }

  @Test
  void aTenantsLeasesAreSparedDuringAndRightAfterItsDeletion() {
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder().setFormatLevel(FormatLevel.SAFE_DEFAULTS.number());
    view.addTenantsBuilder().setTenantId(TENANT + 1);
    TenantRecord.Builder tenant = view.addTenantsBuilder().setTenantId(TENANT);
    for (long removeAtMs : new long[] {1, 0}) {
      tenant.setRemoveAtMs(removeAtMs);
      rules.learn(TenantDirectory.of(view.build()));
      assertThat(rules.cannotRenew()).containsExactly(TENANT);
    }
  }
}
