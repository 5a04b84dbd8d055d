package io.quorate.storage.control.job.revert;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.RevertWorks;
import io.quorate.storage.control.job.move.MoveCatalog;
import org.junit.jupiter.api.Test;

/** When the catalog lets a revert pause its tenant, and how it decides the end of that pause. */
class RevertPauseTest {
  private MoveCatalog catalog = catalog(FormatLevel.FLEET, true);

  private static MoveCatalog catalog(FormatLevel level, boolean isServed) {
    MoveCatalog catalog = new MoveCatalog(level);
    catalog.records.put(
        CatalogKeys.tenant("acme"),
        TenantRecord.newBuilder()
            .setName("acme")
            .setTenantId(TENANT)
            .setShards(1)
            .setEtcd(isServed)
            .build());
    catalog.records.put(
        CatalogKeys.route(TENANT, 0),
        ShardRangeRecord.newBuilder().setTenantId(TENANT).setGroupId("g1").setEpoch(1).build());
    return catalog;
  }

  private JobRecord planned(boolean isTracked, boolean isOnline, int keys) {
    JobRecord job =
        catalog.change(
            CatalogChange.newBuilder()
                .setRevert(
                    RevertScope.newBuilder()
                        .setTenantId(TENANT)
                        .putTarget("g1", 5)
                        .putReplaced("g1", 9)
                        .setOnline(isOnline)));
    return record(
        job,
        RevertStep.newBuilder()
            .setTracked(isTracked)
            .setCounts(RevertCounts.newBuilder().setRestored(keys)));
  }

  private boolean pauses(
      FormatLevel level, boolean isServed, boolean isTracked, boolean isOnline, int keys) {
    catalog = catalog(level, isServed);
    return RevertWorks.writesInPause(planned(isTracked, isOnline, keys).getRevert());
  }

  private JobRecord record(JobRecord job, RevertStep.Builder step) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getAdvanceJobBuilder().setJobId(job.getJobId()).setRevert(step.setGroupId("g1"));
    return catalog.change(change);
  }

  private JobRecord cancel(JobRecord job) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getCancelJobBuilder().setJobId(job.getJobId());
    return catalog.change(change);
  }

  @Test
  void onlyATenantThatHasUsedEtcdsApiIsPaused() {
    assertThat(pauses(FormatLevel.FLEET, true, true, false, 500)).isTrue();
    assertThat(pauses(FormatLevel.OPERATIONS, true, true, false, 500))
        .as("during an upgrade")
        .isFalse();
    assertThat(pauses(FormatLevel.FLEET, false, true, false, 500))
        .as("with the setting off")
        .isFalse();
    assertThat(pauses(FormatLevel.FLEET, true, false, false, 500)).as("never used").isFalse();
    assertThat(pauses(FormatLevel.FLEET, true, true, true, 500)).as("online").isFalse();
    assertThat(pauses(FormatLevel.FLEET, true, true, false, 1)).as("one key").isFalse();
  }

  @Test
  void aRevertCanBeCancelledWhileItWrites() {
    JobRecord cancelled = cancel(planned(true, false, 500));

    assertThat(cancelled.getResult()).isEqualTo("cancelled");
    assertThat(catalog.view().getJobsList()).isEmpty();
  }

  @Test
  void aDecidedCommitCannotBeCancelledAndEndsTheJob() {
    RevertStep.Builder written =
        RevertStep.newBuilder()
            .setWriting(true)
            .setCounts(RevertCounts.newBuilder().setRestored(500));
    JobRecord job = record(planned(true, false, 500), written);

    assertThat(cancel(job).getEndedAtMs()).isZero();
    assertThatThrownBy(() -> record(job, written)).hasMessageContaining("done its part");

    JobRecord ended = record(job, RevertStep.newBuilder().setWriting(true).setCommitting(true));
    assertThat(ended.getResult()).isEqualTo("ok");
    assertThat(ended.getRevert().getDone().getRestored()).isEqualTo(500);
  }
}
