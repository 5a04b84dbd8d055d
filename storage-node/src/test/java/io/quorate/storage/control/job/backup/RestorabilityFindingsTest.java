package io.quorate.storage.control.job.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.ArchiveLoss;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.Finding;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestorabilityFindingsTest {
  private static final String NOW = "2026-12-31T12:00:00Z";

  private static BackupStatus status(boolean isArchiving, String newestAt, String lossFoundAt) {
    var times =
        new RestorableTimes("acme", 3, newestAt, "b", newestAt, List.of(), 0, 0, List.of(), null);
    return new BackupStatus(
        NOW,
        isArchiving,
        List.of(times),
        List.of(),
        List.of(new ArchiveLoss("a file is damaged", lossFoundAt)),
        true);
  }

  private static List<Finding> findings(BackupStatus status) {
    return RestorabilityFindings.of(status, RestorabilityFindings.lagging(status, 120_000));
  }

  @Test
  void anOldRestorePointMattersOnlyWithTheArchive() {
    String old = "2026-12-31T11:57:00Z";
    String longAgo = "2026-12-30T11:00:00Z";
    assertThat(findings(status(true, old, longAgo)))
        .singleElement()
        .matches(
            one -> one.getCode().equals("restore_point_old") && one.getMessage().contains("acme"));
    assertThat(findings(status(false, old, longAgo))).isEmpty();
    assertThat(findings(status(true, "2026-12-31T11:59:00Z", longAgo))).isEmpty();
  }

  @Test
  void aFailedSurveyEndsNoFinding() {
    List<Finding> before = findings(status(true, NOW, NOW));
    RuntimeException denied = ErrorCode.BACKUP_STORE_DENIED.error("the node may not access a part");

    List<Finding> after =
        RestorabilityFindings.afterFailure(
            RestorabilityFindings.afterFailure(before, denied), denied);

    assertThat(after)
        .extracting(Finding::getCode)
        .containsExactly("archive_damaged", "backup_status_unknown");
  }
}
