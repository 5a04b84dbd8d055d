package io.quorate.cli.dev;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code cluster.json}: the processes by service name, and their supervisor.
 *
 * @param processes {@code n1}, {@code n2}, … and {@code gateway}; some may have exited
 * @param supervisor the foreground {@code quorate dev} process; null when detached
 */
record RunningCluster(Map<String, ProcessRecord> processes, @Nullable ProcessRecord supervisor) {
  private static final ObjectMapper JSON = new ObjectMapper();

  static final RunningCluster NOTHING = new RunningCluster(Map.of(), null);

  boolean alive(String service) {
    ProcessRecord process = processes.get(service);
    return process != null && process.alive();
  }

  boolean anyAlive() {
    return processes.values().stream().anyMatch(ProcessRecord::alive);
  }

  boolean supervised() {
    return supervisor != null && supervisor.alive();
  }

  /**
   * Whether the processes belong to the cluster in that directory. A copy of the directory has the
   * same {@code cluster.json}, but must not use or stop the original's processes.
   */
  boolean belongsTo(DevLayout layout) {
    return processes.entrySet().stream()
        .filter(process -> process.getValue().alive())
        .allMatch(process -> process.getValue().worksIn(layout.home(process.getKey())));
  }

  RunningCluster with(String service, ProcessRecord process) {
    Map<String, ProcessRecord> more = new LinkedHashMap<>(processes);
    more.put(service, process);
    return new RunningCluster(more, supervisor);
  }

  RunningCluster supervisedBy(@Nullable ProcessRecord newSupervisor) {
    return new RunningCluster(processes, newSupervisor);
  }

  static RunningCluster read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return NOTHING;
    }
    JsonNode json = JSON.readTree(file.toFile());
    Map<String, ProcessRecord> processes = new LinkedHashMap<>();
    for (JsonNode node : json.path("nodes")) {
      process(node).ifPresent(process -> processes.put(node.path("id").asText(), process));
    }
    process(json.path("gateway")).ifPresent(process -> processes.put(Topology.GATEWAY, process));
    return new RunningCluster(processes, process(json.path("supervisor")).orElse(null));
  }

  void write(Path file, Topology topology) throws IOException {
    ObjectNode json = JSON.createObjectNode();
    put(json.putObject("gateway"), processes.get(Topology.GATEWAY))
        .put("url", topology.url())
        .put("metrics", topology.gateway().metrics());
    var nodes = json.putArray("nodes");
    for (Topology.Service node : topology.nodes()) {
      put(nodes.addObject().put("id", node.id()), processes.get(node.id()))
          .put("address", node.address())
          .put("metrics", node.metrics());
    }
    if (supervisor != null) {
      put(json.putObject("supervisor"), supervisor);
    }
    PrivateFiles.write(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsString(json) + "\n");
  }

  private static ObjectNode put(ObjectNode json, @Nullable ProcessRecord process) {
    if (process != null) {
      json.put("pid", process.pid()).put("started_at", process.startedAt().toString());
    }
    return json;
  }

  private static Optional<ProcessRecord> process(JsonNode json) {
    if (!json.has("pid") || !json.has("started_at")) {
      return Optional.empty();
    }
    return Optional.of(
        new ProcessRecord(
            json.get("pid").asLong(), Instant.parse(json.get("started_at").asText())));
  }
}
