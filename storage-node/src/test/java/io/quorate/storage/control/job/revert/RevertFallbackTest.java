package io.quorate.storage.control.job.revert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.LostVersions;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.group.FixedHost;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Housekeeping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under a version rule, keys in two groups were changed. The gateway still found the history. */
final class RevertFallbackTest {
  private static final VersionRules RULES =
      new VersionRules(List.of(new VersionRules.Rule(new byte[0], 3)));

  @TempDir Path directory;
  @AutoClose private RevertCluster cluster;
  private final RevertScope.Builder scope = RevertScope.newBuilder();
  private Map<String, String> wanted;

  @BeforeEach
  void makeAMistake() throws IOException {
    cluster = new RevertCluster(directory, FormatLevel.SUPPORTED);
    cluster.move("g2", 2, 3);
    cluster.groups.values().forEach(Group::markTime);
    cluster.context = WriteContext.change(null, RULES);
    for (int i = 0; i < 8; i++) {
      cluster.put("deleted" + i, "right");
      cluster.put("overwritten" + i, "right");
    }
    wanted = cluster.keys();
    scope
        .putAllTarget(cluster.position())
        .getFallbackBuilder()
        .setBeforeMs(cluster.skip(5_000))
        .setRules(encoded(RULES));
    cluster.skip(5_000);
    for (int i = 0; i < 8; i++) {
      cluster.delete("deleted" + i);
      cluster.put("overwritten" + i, "wrong");
      cluster.put("created" + i, "wrong");
    }
    scope.putAllReplaced(cluster.position());
  }

  private static ByteString encoded(VersionRules rules) {
    return ByteString.copyFrom(rules.write(new ByteWriter(rules.bytes())).toByteArray());
  }

  private JobRecord beginAfterACompaction() {
    var _ = cluster.groups.get("g2").compact(0).toCompletableFuture().join();
    return cluster.begin(scope);
  }

  private void assertReverted() throws InterruptedException {
    JobRecord ended = cluster.finish();
    assertThat(ended.getResult()).isEqualTo("ok");
    assertThat(ended.getRevert().getPlanned().getRestored()).isEqualTo(16);
    assertThat(cluster.keys()).isEqualTo(wanted);
  }

  private void assertFailsUnchanged() throws InterruptedException {
    Map<String, String> keys = cluster.keys();
    assertThat(cluster.finish().getResult()).isEqualTo("revision_compacted");
    assertThat(cluster.keys()).isEqualTo(keys);
  }

  @Test
  void aCompactionBeforeTheHoldTurnsAllGroupsToKeptVersions() throws InterruptedException {
    JobRecord job = beginAfterACompaction();
    List<RevertStep> steps = List.of(cluster.run("g1"), cluster.run("g2"));
    steps.forEach(step -> assertThat(cluster.record(step).getError()).isEmpty());
    for (RevertStep repeated : steps) {
      assertThatThrownBy(() -> cluster.record(repeated)).hasMessageContaining("has done its part");
    }
    assertThat(cluster.begin(scope).getJobId()).isEqualTo(job.getJobId());
    assertReverted();
  }

  @Test
  void historyThatOnlyAnEarlierRevertHasKeptIsNotNeeded() throws InterruptedException {
    cluster.begin(scope.clone().setKeys(ByteString.copyFromUtf8("other")));
    AtomicLong elapsedMs = new AtomicLong();
    try (Housekeeping housekeeping =
        new Housekeeping(
            cluster.groups.get("g2"),
            () -> Housekeeping.Settings.DEFAULT,
            FixedHost.of(cluster.catalog.view()),
            tenant -> 0,
            elapsedMs::get)) {
      housekeeping.tick();
      cluster.updateHolds();
      cluster.catalog.nowMs = cluster.skip(elapsedMs.addAndGet(900_000));
      housekeeping.tick();
    }
    cluster.finish();

    cluster.begin(scope.putAllReplaced(cluster.position()));
    JobRecord job = cluster.finishPhase();
    assertThat(job.getError()).isEmpty();
    assertThat(job.getRevert().getScope().hasKept()).isTrue();
    assertReverted();
  }

  @Test
  void aMoveMayFollowTheFallback() throws InterruptedException {
    beginAfterACompaction();
    assertThat(cluster.finishPhase().getError()).isEmpty();
    assertThat(cluster.move("g3", 0, 1)).isTrue();
    assertReverted();
  }

  @Test
  void anUndecidedKeyStillFailsTheRevert() throws InterruptedException {
    for (int i = 0; i < 5; i++) {
      cluster.put("overwritten0", "wrong" + i);
    }
    scope.putAllReplaced(cluster.position());
    beginAfterACompaction();
    assertFailsUnchanged();
  }

  @Test
  void aPurgeSinceTheStartExcludesTheFallback() throws InterruptedException {
    beginAfterACompaction();
    TenantRecord.Builder tenant = cluster.catalog.view().getTenants(0).toBuilder();
    tenant.addVersionLossesBuilder().setDigest(LostVersions.ALL_KEYS).setAtMs(cluster.skip(0));
    cluster.catalog.records.put(CatalogKeys.tenant("acme"), tenant.build());
    assertThat(cluster.finishPhase().getResult()).isEqualTo("revision_compacted");
  }

  @Test
  void aRuleThatIsTooYoungExcludesTheFallback() throws InterruptedException {
    scope.getFallbackBuilder().setRules(encoded(VersionRules.NONE));
    beginAfterACompaction();
    assertThat(cluster.finishPhase().getResult()).isEqualTo("revision_compacted");
  }

  @Test
  void olderNodesExcludeTheFallback() throws InterruptedException {
    cluster.catalog.records.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder().setFormatLevel(FormatLevel.LONG_RUNNING.number()).build());
    beginAfterACompaction();
    assertFailsUnchanged();
  }
}
