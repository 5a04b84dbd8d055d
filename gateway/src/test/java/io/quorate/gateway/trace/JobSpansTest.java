package io.quorate.gateway.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.JobRecord;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class JobSpansTest {
  private static final JobRecord STARTED =
      JobRecord.newBuilder()
          .setJobId(7)
          .setKind("backup.create")
          .setTarget("backup/secret")
          .setStartedAtMs(1)
          .setActor(
              Actor.newBuilder()
                  .setTraceparent("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"))
          .build();

  private final InMemorySpanExporter exported = InMemorySpanExporter.create();
  private Future<Optional<JobRecord>> ended = Future.failedFuture("no leader");
  private int reads;
  private final JobSpans spans =
      new JobSpans(
          Traces.to(SimpleSpanProcessor.create(exported), "gateway", 100),
          List::of,
          jobId -> {
            reads++;
            return ended;
          });

  @Test
  void aFailedJobIsExportedOnceAfterAnElection() {
    spans.follow(STARTED);
    spans.check();
    JobRecord.Builder job =
        STARTED.toBuilder().setEndedAtMs(9).setResult("conflict").setError("secret");
    job.addStepTimesBuilder().setName("back up keys").setStartedAtMs(2).setEndedAtMs(5);
    ended = Future.succeededFuture(Optional.of(job.build()));
    spans.check();
    spans.check();

    List<SpanData> all = exported.getFinishedSpanItems();
    assertThat(all)
        .extracting(SpanData::getName, SpanData::getStartEpochNanos, SpanData::getEndEpochNanos)
        .containsExactly(
            tuple("back up keys", 2_000_000L, 5_000_000L),
            tuple("job: backup.create", 1_000_000L, 9_000_000L));
    assertThat(all.get(1).getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    assertThat(all.toString()).doesNotContain("secret");
  }

  @Test
  void aLostJobIsGivenUpAndNotConfusedWithAnotherOfItsId() {
    ended = Future.succeededFuture(Optional.of(STARTED.toBuilder().clearActor().build()));
    spans.follow(STARTED);
    for (int i = 0; i < 2 * JobSpans.MAX_READS; i++) {
      spans.check();
    }

    assertThat(reads).isEqualTo(JobSpans.MAX_READS);
    assertThat(exported.getFinishedSpanItems()).isEmpty();
  }
}
