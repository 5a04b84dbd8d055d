package io.quorate.model.job;

import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A job whose record carries its description, progress and claims. Every new kind of job is stored
 * this way, so that gateways show and respect it without knowing it.
 */
record SelfDescribedJob(JobRecord record) implements Job {
  @Override
  public List<Claim> claims() {
    List<Claim> claims = new ArrayList<>();
    for (JobSummary.Claim stored : record.getSummary().getClaimsList()) {
      // A use of a later version has no row in this version's table.
      Stream.of(Use.values())
          .filter(use -> use.name().equals(stored.getUse()))
          .forEach(use -> claims.add(new Claim(use, stored.getResource(), stored.getName())));
    }
    return claims;
  }

  @Override
  public JobReport describe() {
    JobReport report = new JobReport(record, record.getDescription());
    report.progress = record.getEndedAtMs() > 0 ? null : record.getSummary().getProgress();
    return report;
  }
}
