package io.quorate.system.harness;

import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * Waits until a cluster serves, or until its replicas agree.
 *
 * @param gateways that must be ready
 * @param groups of data; the catalog's comes on top
 */
public record ClusterHealth(List<URI> gateways, AdminApi admin, int groups) {
  private static final int TIMEOUT_MS = 10_000;

  public ClusterHealth {
    gateways = List.copyOf(gateways);
  }

  /** Waits until the gateways are ready and every group has a leader and all its replicas. */
  public long awaitServing() throws InterruptedException {
    return awaitServingWithout();
  }

  /** The same while some nodes are known to be down. */
  public long awaitServingWithout(String... down) throws InterruptedException {
    return Await.until("every group serves", Await.PATIENCE, () -> notServing(List.of(down)));
  }

  private Optional<String> notServing(List<String> down) throws IOException {
    for (URI gateway : gateways) {
      try (HttpConnection connection = new HttpConnection(gateway, TIMEOUT_MS)) {
        Response ready = connection.send("GET", "/readyz", new byte[0]);
        if (ready.status() != 200) {
          return Optional.of(gateway + "/readyz answered " + ready);
        }
      }
    }
    List<AdminApi.Group> all = admin.groups();
    if (all.size() < groups + 1) { // More can be added.
      return Optional.of("groups: " + all);
    }
    return all.stream()
        .filter(group -> !serves(group, down))
        .findFirst()
        .map(group -> "not whole: " + group);
  }

  private static boolean serves(AdminApi.Group group, List<String> down) {
    return !group.leader().isEmpty()
        && !down.contains(group.leader())
        && group.members().stream()
            .filter(member -> !down.contains(member.nodeId()))
            .allMatch(member -> member.state().equals("up"));
  }

  /** Waits until every group's replicas hold one checksum at one index; no one may be writing. */
  public List<AdminApi.Group> awaitAgreement() throws InterruptedException {
    return Await.value(
        "replicas hold the same",
        Await.PATIENCE,
        () -> {
          List<AdminApi.Group> all = admin.groups();
          for (AdminApi.Group group : all) {
            Optional<String> disagreement = group.disagreement();
            if (disagreement.isPresent()) {
              throw new IllegalStateException(disagreement.get());
            }
          }
          return all;
        });
  }
}
