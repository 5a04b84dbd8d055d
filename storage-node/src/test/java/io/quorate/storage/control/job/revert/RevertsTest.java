package io.quorate.storage.control.job.revert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tenant acme has shards in g1 and g2, and a quota of 100 keys. */
class RevertsTest {
  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereIsATenant() {
    TenantRecord.Builder tenant =
        TenantRecord.newBuilder().setName("acme").setTenantId(3).setShards(2);
    tenant.getStorageQuotaBuilder().setMaxKeys(100);
    catalog.put(CatalogKeys.tenant("acme"), tenant.build());
    catalog.put(CatalogKeys.CLUSTER, ClusterRecord.getDefaultInstance());
    for (int shard = 0; shard < 2; shard++) {
      String groupId = "g" + (shard + 1);
      catalog.put(
          CatalogKeys.group(groupId),
          GroupRecord.newBuilder().setGroupId(groupId).addReplicas("n1").build());
      catalog.put(
          CatalogKeys.route(3, shard),
          ShardRangeRecord.newBuilder()
              .setTenantId(3)
              .setFirstShard(shard)
              .setLastShard(shard)
              .setGroupId(groupId)
              .build());
    }
  }

  private JobRecord change(CatalogChange.Builder change) {
    change.getActorBuilder().setTenant("acme").setSubject("ann");
    return catalog.change(administration, change.build()).getJob();
  }

  private JobRecord begin(String prefix) {
    return change(
        CatalogChange.newBuilder()
            .setRevert(
                RevertScope.newBuilder()
                    .setTenantId(3)
                    .setKeys(ByteString.copyFromUtf8(prefix))
                    .putTarget("g1", 4)
                    .putTarget("g2", 5)));
  }

  private JobRecord report(JobRecord job, String group, long keys, String error) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change
        .getAdvanceJobBuilder()
        .setJobId(job.getJobId())
        .getRevertBuilder()
        .setGroupId(group)
        .setWriting(job.getRevert().getWriting())
        .setError(error)
        .getCountsBuilder()
        .setRestored(keys)
        .setAddedKeys(keys)
        .setUsedKeys(10);
    return change(change);
  }

  private JobRecord reportBoth(JobRecord job, long keys) {
    return report(report(job, "g1", keys, ""), "g2", keys, "");
  }

  @Test
  void noGroupWritesUntilAllArePrepared() {
    JobRecord half = report(begin("a/"), "g1", 2, "");
    assertThat(half.getRevert().getWriting()).isFalse();
    JobRecord writing = report(half, "g2", 2, "");
    assertThat(writing.getRevert().getWriting()).isTrue();
    assertThatThrownBy(() -> report(half, "g2", 2, "")).hasMessageContaining("has done its part");

    JobRecord ended = reportBoth(writing, 2);
    assertThat(ended.getResult()).isEqualTo("ok");
    assertThat(ended.getRevert().getDone().getRestored()).isEqualTo(4);
    assertThat(catalog.audit())
        .extracting(line -> line.getAction() + " " + line.getTarget() + " " + line.getResult())
        .containsExactly("kv.revert prefix/a/ begun", "kv.revert prefix/a/ ok");
  }

  @Test
  void aFailureEndsTheFirstPhaseButNotTheWritesOfOtherGroups() {
    JobRecord unprepared = report(begin("a/"), "g1", 0, "revision_compacted");
    assertThat(unprepared.getEndedAtMs()).isPositive();
    assertThat(unprepared.getError()).startsWith("nothing was changed");

    JobRecord recovered = report(reportBoth(begin("a/"), 1), "g1", 0, "revision_compacted");
    assertThat(recovered.getEndedAtMs()).isZero();
    JobRecord ended = report(recovered, "g2", 1, "");
    assertThat(ended.getResult()).isEqualTo("revision_compacted");
    assertThat(ended.getError()).startsWith("only some keys were reverted");
  }

  @Test
  void theQuotaIsCheckedBeforeTheFirstWrite() {
    JobRecord tooLarge = reportBoth(begin("a/"), 46);
    assertThat(tooLarge.getResult()).isEqualTo("key_quota_exceeded");
    assertThat(tooLarge.getError())
        .startsWith("nothing was changed: the tenant would have 112 keys");
    assertThat(reportBoth(begin("a/"), 45).getRevert().getWriting()).isTrue();
  }

  @Test
  void aRetryJoinsItsJobAndOverlappingJobsAreRejected() {
    JobRecord job = begin("a/b/");
    assertThat(begin("a/b/")).isEqualTo(job);
    assertThatThrownBy(() -> begin("a/")).hasMessageContaining("job 1 is reverting");
    assertThatThrownBy(() -> begin("a/b/c")).hasMessageContaining("job 1 is reverting");
    assertThatThrownBy(() ->
            change(
                CatalogChange.newBuilder()
                    .setRestoreInPlace(RestoreInPlaceRequest.newBuilder().setTenant("acme"))))
        .hasMessageContaining("job 1 is reverting");
    assertThatThrownBy(() -> begin("z/")).hasMessageContaining("too many reverts");

    catalog.put(
        CatalogKeys.tenant("acme"),
        TenantRecord.newBuilder().setName("acme").setTenantId(3).setShards(2).build());
    IntStream.range(1, Reverts.MAX_PER_TENANT).forEach(i -> begin(i + "/"));
    assertThatThrownBy(() -> begin("z/")).hasMessageContaining("too many reverts");
  }
}
