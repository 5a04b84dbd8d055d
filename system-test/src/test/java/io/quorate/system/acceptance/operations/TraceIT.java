package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.Span;
import io.quorate.system.fault.inject.Tracer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A disk becomes slow: the trace of a write names it, and so does the gateway's log. */
@LongTest
@Order(82)
final class TraceIT {
  private static final int SYNC_MS = 1_000;

  private final List<Span> spans = new CopyOnWriteArrayList<>();

  @Test
  void theSlowPartIsNamed() throws Exception {
    FaultTools.require();
    HttpServer collector =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext("/v1/traces", this::collect);
    collector.start();
    var options =
        new DevCluster.Options(
            1,
            1,
            Map.of(
                "QUORATE_TRACING_ENDPOINT",
                "http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces",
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
      Span log = Await.value("the trace", Await.PATIENCE, () -> slowest("log: replicate and sync"));
      assertThat(millis(log)).isGreaterThanOrEqualTo(SYNC_MS);
      Span request = slowest("kv_write");
      assertThat(log.getTraceId()).isEqualTo(request.getTraceId());
      // All else together takes less.
      assertThat(millis(request) - millis(log)).isLessThan(millis(log));
      assertThat(Files.readAllLines(cluster.gateway().log()))
          .anyMatch(line -> line.matches(".*slow batch kind=write.* log_ms=\\d{4,} .*"));
    } finally {
      collector.stop(0);
    }
  }

  private void collect(HttpExchange exchange) throws IOException {
    ExportTraceServiceRequest request =
        ExportTraceServiceRequest.parseFrom(exchange.getRequestBody());
    request
        .getResourceSpansList()
        .forEach(r -> r.getScopeSpansList().forEach(scope -> spans.addAll(scope.getSpansList())));
    exchange.sendResponseHeaders(200, -1);
    exchange.close();
  }

  private Span slowest(String name) {
    return spans.stream()
        .filter(span -> span.getName().equals(name))
        .max(Comparator.comparingLong(TraceIT::millis))
        .orElseThrow();
  }

  private static long millis(Span span) {
    return (span.getEndTimeUnixNano() - span.getStartTimeUnixNano()) / 1_000_000;
  }
}
