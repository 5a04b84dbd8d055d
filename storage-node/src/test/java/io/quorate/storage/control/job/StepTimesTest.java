package io.quorate.storage.control.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobStepTime;
import io.quorate.model.job.Job.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StepTimesTest {
  private final JobRecord.Builder job = JobRecord.newBuilder();

  @Test
  void stepsOverlapAndRepeat() {
    runs(10, "g1", "g2");
    runs(20, "g2");
    runs(30, "g1", "g2");
    runs(40);

    assertThat(job.getStepTimesList())
        .extracting(JobStepTime::getGroupId, JobStepTime::getStartedAtMs, JobStepTime::getEndedAtMs)
        .containsExactly(tuple("g1", 10L, 20L), tuple("g2", 10L, 40L), tuple("g1", 30L, 40L));
  }

  @Test
  void theRecordIsBounded() {
    for (int i = 1; i < 2 * StepTimes.MAX_STEPS; i++) {
      runs(i, "g" + i);
    }

    assertThat(job.getStepTimesList())
        .hasSize(StepTimes.MAX_STEPS)
        .allMatch(step -> step.getEndedAtMs() == step.getStartedAtMs() + 1);
  }

  private void runs(long atMs, String... groups) {
    StepTimes.update(
        job, List.of(groups).stream().map(group -> new Step("copy", group, "")).toList(), atMs);
  }
}
