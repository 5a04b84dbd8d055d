package io.quorate.cli.kubernetes;

import io.quorate.cli.CliException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Checks that the pods which a smaller StatefulSet would lose have no replicas. It reads the
 * catalog from the remaining pods, because a pod that is down or has never started may be among
 * those to be removed. Blocks.
 *
 * @param placementUrl the URL of {@code /placement} for the name of a pod
 */
record RemovalCheck(HttpClient http, Function<String, URI> placementUrl) {
  static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern HEADER = Pattern.compile("revision \\d{1,18}");

  /**
   * One node's view of the catalog.
   *
   * @param nodes each has a node's id, followed by the groups of its replicas
   */
  private record Placement(long revision, List<List<String>> nodes) {}

  /** Fails if a removed pod has a replica, or if no remaining pod can say. */
  void require(List<String> remaining, List<String> removed) throws InterruptedException {
    List<String> occupied =
        newest(remaining, removed).nodes().stream()
            .filter(node -> node.size() > 1 && removed.contains(node.get(0)))
            .map(node ->
                node.get(0) + " has replicas of " + String.join(", ", node.subList(1, node.size())))
            .toList();
    if (!occupied.isEmpty()) {
      throw CliException.error(
          "nodes.replicas can't fall to %s, because %s: first run `quorate cluster drain` and `quorate cluster remove-node` for each node that would stop"
              .formatted(remaining.size(), String.join(", and ", occupied)));
    }
  }

  /** A pod that is cut off has an old catalog, so all pods are read. */
  private Placement newest(List<String> remaining, List<String> removed)
      throws InterruptedException {
    List<Placement> placements = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String pod : remaining) {
      try {
        placements.add(read(pod));
      } catch (IOException e) {
        failures.add(pod + ": " + e);
      }
    }
    return placements.stream()
        .max(Comparator.comparingLong(Placement::revision))
        .orElseThrow(() ->
            CliException.error(
                "no node says whether %s can be removed (%s): repair or upgrade the nodes before you lower nodes.replicas"
                    .formatted(String.join(", ", removed), String.join("; ", failures))));
  }

  private Placement read(String pod) throws IOException, InterruptedException {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(placementUrl.apply(pod)).timeout(TIMEOUT).build(),
            BodyHandlers.ofString());
    List<String> lines = response.body().lines().toList();
    if (response.statusCode() != 200
        || lines.isEmpty()
        || !HEADER.matcher(lines.get(0)).matches()) {
      throw new IOException("no placement in the response with status " + response.statusCode());
    }
    return new Placement(
        Long.parseLong(lines.get(0).split(" ", -1)[1]),
        lines.stream().skip(1).map(line -> List.of(line.split(" ", -1))).toList());
  }
}
