package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.proto.trace.v1.Span;
import io.quorate.system.fault.inject.Tracer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.testreport.LongTest;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A disk becomes slow: the trace of a write names it, and so does the gateway's log. */
@LongTest
@Order(82)
final class TraceIT {
  private static final int SYNC_MS = 1_000;

  @Test
  void theSlowPartIsNamed() throws Exception {
    FaultTools.require();
    SpanCollector collector = new SpanCollector();
    var options =
        new DevCluster.Options(
            1,
            1,
            Map.of(
                "QUORATE_TRACING_ENDPOINT",
                collector.endpoint(),
                "QUORATE_TRACING_PERCENT",
                "100",
                "QUORATE_LOG_SLOW_REQUEST_MS",
                "200"),
            false);
    try (DevCluster cluster = DevCluster.start("trace", options.forBusyMachine());
        KvApi kv = new KvApi(cluster.url(), cluster.session())) {
      Tracer disk =
          new Tracer(cluster.node("n1").pid(), "fdatasync,fsync", "delay_enter=" + SYNC_MS * 1_000);
      kv.put("slow", "value");
      disk.detach();
      Span log =
          Await.value(
              "the trace",
              Await.PATIENCE,
              () -> slowest(collector.spans, "log: replicate and sync"));
      assertThat(millis(log)).isGreaterThanOrEqualTo(SYNC_MS);
      Span request = slowest(collector.spans, "kv_write");
      assertThat(log.getTraceId()).isEqualTo(request.getTraceId());
      // All else together takes less.
      assertThat(millis(request) - millis(log)).isLessThan(millis(log));
      assertThat(Files.readAllLines(cluster.gateway().log()))
          .anyMatch(line -> line.matches(".*slow batch kind=write.* log_ms=\\d{4,} .*"));
    } finally {
      collector.close();
    }
  }

  private static Span slowest(List<Span> spans, String name) {
    return spans.stream()
        .filter(span -> span.getName().equals(name))
        .max(Comparator.comparingLong(TraceIT::millis))
        .orElseThrow();
  }

  private static long millis(Span span) {
    return (span.getEndTimeUnixNano() - span.getStartTimeUnixNano()) / 1_000_000;
  }
}
