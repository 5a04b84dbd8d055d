package io.quorate.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.CliException;
import io.quorate.cli.kubernetes.RolloutState.Pod;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The StatefulSet of the storage nodes, read and changed through the Kubernetes API. */
record StatefulSet(KubernetesApi api, String namespace, String name) {

  /** Reads the pods; empty while the controller has not yet seen the current pod template. */
  Optional<RolloutState> state() throws IOException, InterruptedException {
    JsonNode set =
        api.get(path())
            .orElseThrow(() ->
                CliException.notFound(
                    "the namespace " + namespace + " has no StatefulSet " + name));
    if (set.at("/status/observedGeneration").asLong() < set.at("/metadata/generation").asLong()) {
      return Optional.empty();
    }
    List<Pod> pods = new ArrayList<>();
    for (int ordinal = 0; ordinal < set.at("/spec/replicas").asInt(); ordinal++) {
      pods.add(pod(ordinal, set.at("/status/updateRevision").asText()));
    }
    return Optional.of(new RolloutState(pods));
  }

  /** The names of the pods that it is meant to have; none if it does not exist yet. */
  List<String> podNames() throws IOException, InterruptedException {
    int replicas = api.get(path()).map(set -> set.at("/spec/replicas").asInt()).orElse(0);
    return IntStream.range(0, replicas).mapToObj(ordinal -> name + "-" + ordinal).toList();
  }

  /** When a job of the same namespace was created, by the clock that also dates the pods. */
  Instant jobCreatedAt(String job) throws IOException, InterruptedException {
    return createdAt(
        api.get("/apis/batch/v1/namespaces/" + namespace + "/jobs/" + job)
            .orElseThrow(
                () -> CliException.notFound("the namespace " + namespace + " has no job " + job)));
  }

  /** Evicts a pod. Unlike a deletion, an eviction respects the PodDisruptionBudget. */
  void evict(Pod pod) throws IOException, InterruptedException {
    api.create(
        podPath(pod.name()) + "/eviction",
        Map.of(
            "apiVersion",
            "policy/v1",
            "kind",
            "Eviction",
            "metadata",
            Map.of("name", pod.name()),
            "deleteOptions",
            Map.of("preconditions", Map.of("uid", pod.uid()))));
  }

  /** Sets the update strategy {@code OnDelete}, with which the controller restarts no pod. */
  void disableRollingUpdates() throws IOException, InterruptedException {
    api.patch(
        path(),
        """
        {"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": null}}}\
        """);
  }

  private Pod pod(int ordinal, String wantedRevision) throws IOException, InterruptedException {
    String podName = name + "-" + ordinal;
    JsonNode pod = api.get(podPath(podName)).orElse(null);
    if (pod == null) {
      return new Pod(ordinal, podName, "", false, false, Instant.MAX);
    }
    JsonNode metadata = pod.path("metadata");
    boolean isReady = false;
    for (JsonNode condition : pod.at("/status/conditions")) {
      if (condition.path("type").asText().equals("Ready")) {
        isReady = condition.path("status").asText().equals("True");
      }
    }
    return new Pod(
        ordinal,
        podName,
        metadata.path("uid").asText(),
        isReady && !metadata.hasNonNull("deletionTimestamp"),
        !metadata.at("/labels/controller-revision-hash").asText().equals(wantedRevision),
        createdAt(pod));
  }

  private static Instant createdAt(JsonNode object) {
    return Instant.parse(object.at("/metadata/creationTimestamp").asText());
  }

  private String path() {
    return "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name;
  }

  private String podPath(String podName) {
    return "/api/v1/namespaces/" + namespace + "/pods/" + podName;
  }
}
