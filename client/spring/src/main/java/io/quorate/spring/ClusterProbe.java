package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.client.ScanRequest;
import io.quorate.proto.error.QuorateException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** The health check, without the types that differ between Spring Boot 3 and 4. Thread-safe. */
final class ClusterProbe {
  private final QuorateClient client;
  private final EnvironmentUpdater updater;
  private final ScanRequest scan;
  private final boolean isRequired;

  record ProbeResult(String status, Map<String, Object> details) {}

  ClusterProbe(QuorateClient client, EnvironmentUpdater updater, Environment environment) {
    var settings = QuorateProperties.bind(Binder.get(environment)).health();
    this.client = client.withTimeout(settings.timeout());
    this.updater = updater;
    isRequired = settings.required();
    String prefix = Optional.ofNullable(settings.prefix()).or(updater::firstPrefix).orElse("");
    scan = ScanRequest.prefix(prefix.getBytes(UTF_8)).withKeysOnly(true).withLimit(1);
  }

  ProbeResult check() {
    String status = "UP";
    Map<String, Object> details = new TreeMap<>();
    Map<String, String> problems = updater.problems();
    if (!problems.isEmpty()) {
      status = "STALE";
      details.put("stale", problems);
    }
    try {
      var _ = client.kv().scan(scan).hasNext();
    } catch (QuorateException e) {
      status = isRequired ? "DOWN" : "STALE";
      details.put("error", e.detail());
    }
    details.put("gateway", client.server().toString());
    return new ProbeResult(status, details);
  }
}
