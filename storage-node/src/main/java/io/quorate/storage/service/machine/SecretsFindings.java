package io.quorate.storage.service.machine;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.model.machine.SecretsStages;
import io.quorate.storage.platform.finding.Findings;
import java.util.ArrayList;
import java.util.List;

/** What health says about the replacement of the secrets. Pure. */
public final class SecretsFindings {
  private SecretsFindings() {}

  public static List<Finding> of(CatalogView view) {
    SecretsRecord record = view.getCluster().getSecrets();
    boolean isRunning =
        view.getJobsList().stream().anyMatch(job -> job.getJobId() == record.getJobId());
    List<Finding> findings = new ArrayList<>();
    List<String> lagging = isRunning ? record.getSkippedList() : record.getPendingList();
    if (!lagging.isEmpty()) {
      findings.add(
          Findings.warning(
              "secrets_lagging",
              "These machines have not installed the current secrets: %s."
                  .formatted(String.join(", ", lagging)),
              "Start each, or run quorate machine renew there. Expel one that is lost."));
    }
    if (!isRunning && !SecretsStages.isSettled(record.getStage())) {
      findings.add(
          Findings.warning(
              "secrets_unfinished",
              "The replacement of the secrets was cancelled, so old ones are still accepted.",
              "On a machine with a node, run quorate cluster rotate-secrets with --new-root or --keep-root."));
    }
    return findings;
  }
}
