package io.quorate.gateway.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertWork;
import io.quorate.internal.v1.SelectedKeys;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Modification;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RestoreDetectorTest {
  private final RestoreDetector detector =
      new RestoreDetector(WatchedKeys.ofPrefix(2, "app/".getBytes(UTF_8), ChangeFilter.ALL));

  private static TenantDirectory catalog(long lastJob, JobRecord... running) {
    return TenantDirectory.of(
        CatalogView.newBuilder()
            .addTenants(
                TenantRecord.newBuilder().setTenantId(2).setName("t").setLastInPlaceJob(lastJob))
            .addAllJobs(List.of(running))
            .build());
  }

  private static JobRecord revert(int tenantId, String prefix, boolean isWriting) {
    RevertScope.Builder scope =
        RevertScope.newBuilder().setTenantId(tenantId).setKeys(ByteString.copyFromUtf8(prefix));
    return JobRecord.newBuilder()
        .setJobId(7)
        .setRevert(RevertWork.newBuilder().setWriting(isWriting).setScope(scope))
        .build();
  }

  private void seeWriteOfJob() {
    detector.saw(
        new Change(
            new byte[1], 1, null, null, false, new Modification(1, new Author("ada", "", 7))),
        0);
  }

  @Test
  void onlyAJobThatWritesTheWatchedKeysCounts() {
    assertThat(detector.isRestoring(catalog(7, revert(2, "", true)), 0)).isTrue();
    assertThat(detector.isRestoring(catalog(7, revert(2, "app/a", true)), 0)).isTrue();
    assertThat(detector.isRestoring(catalog(7, revert(2, "app0", true)), 0)).isFalse();
    assertThat(detector.isRestoring(catalog(0, revert(3, "", true)), 0)).isFalse();
    assertThat(detector.isRestoring(catalog(0, revert(2, "", false)), 0)).isFalse();
  }

  @Test
  void theKeysBetweenTheSelectedPrefixesDoNotCount() {
    SelectedKeys.Builder selected =
        SelectedKeys.newBuilder()
            .addPrefixes(ByteString.copyFromUtf8("a/"))
            .addPatterns(ByteString.copyFromUtf8("b/*/"));
    assertThat(jobs(selected)).noneMatch(job -> detector.isRestoring(catalog(7, job), 0));
    selected.addPatterns(ByteString.copyFromUtf8("ap*/x"));
    assertThat(jobs(selected)).allMatch(job -> detector.isRestoring(catalog(7, job), 0));
  }

  /** A revert and a restore that write the selected keys. */
  private static List<JobRecord> jobs(SelectedKeys.Builder selected) {
    JobRecord.Builder revert = revert(2, "", true).toBuilder();
    revert.getRevertBuilder().getScopeBuilder().setSelected(selected);
    JobRecord.Builder restore = JobRecord.newBuilder().setJobId(7);
    restore
        .getOverwriteBuilder()
        .setRestore(true)
        .setOverwrite(true)
        .addGroups("g1")
        .setSelected(selected)
        .getTenantBuilder()
        .setTenantId(2);
    return List.of(revert.build(), restore.build());
  }

  @Test
  void aJobsWritesCanArriveBeforeTheCatalog() {
    seeWriteOfJob();
    assertThat(detector.isRestoring(catalog(0), 0)).isTrue();
    assertThat(detector.isRestoring(catalog(7, revert(2, "", false)), 0)).isTrue();
    assertThat(detector.isRestoring(catalog(7), 0)).isFalse();
  }

  @Test
  void aJobThatStaysUnknownDoesNotCountForever() {
    seeWriteOfJob();
    assertThat(detector.isRestoring(catalog(0), 5_000_000_000L)).isFalse();
  }
}
