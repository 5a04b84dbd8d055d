package io.quorate.proto.clock;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.Memberships;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the wall clocks of the voters of {@code meta} for this server's cluster clock. For one
 * thread, which it does not block.
 */
public final class ClockPoll {
  /** How often {@link #tick} is to be called. Until the clock is set, each tick starts a round. */
  public static final long TICK_MS = 250;

  private static final Logger LOG = LoggerFactory.getLogger(ClockPoll.class);
  private static final long INTERVAL_MS = 2_000;
  private static final StatusRequest REQUEST = StatusRequest.newBuilder().setTimeOnly(true).build();
  private static final long TIMEOUT_MS = 1_000;

  /** Requests a node's status. */
  public interface Nodes {
    CompletionStage<NodeStatus> status(String nodeId, StatusRequest request, long timeoutMs);
  }

  private final ClusterClock clock;
  private final Supplier<Optional<CatalogView>> catalog;
  private final Nodes nodes;
  private CompletableFuture<?> round = CompletableFuture.completedFuture(true);
  private long startedMs;

  public ClockPoll(ClusterClock clock, Supplier<Optional<CatalogView>> catalog, Nodes nodes) {
    this.clock = clock;
    this.catalog = catalog;
    this.nodes = nodes;
  }

  public void tick() {
    if (round.isDone() && (!clock.isSet() || clock.monotonicMs() - startedMs >= INTERVAL_MS)) {
      catalog
          .get()
          .flatMap(view -> Memberships.group(view, CatalogKeys.GROUP))
          .ifPresent(meta -> poll(Memberships.of(meta).getVotersList()));
    }
  }

  private void poll(List<String> voters) {
    startedMs = clock.monotonicMs();
    List<CompletableFuture<Optional<ClockOffset>>> readings =
        voters.stream().map(this::read).toList();
    round =
        CompletableFuture.allOf(readings.toArray(CompletableFuture<?>[]::new))
            .thenRun(
                () ->
                    clock.observe(
                        readings.stream().flatMap(one -> one.join().stream()).toList(),
                        voters.size()));
  }

  private CompletableFuture<Optional<ClockOffset>> read(String voter) {
    long sentMs = clock.monotonicMs();
    return nodes
        .status(voter, REQUEST, TIMEOUT_MS)
        .thenApply(
            reply ->
                Optional.of(reply)
                    .filter(status -> status.getTimeMs() != 0 && status.getNodeId().equals(voter))
                    .map(status -> ClockOffset.of(status.getTimeMs(), sentMs, clock.monotonicMs())))
        .exceptionally(
            error -> {
              LOG.debug("clock not read node={}", voter, error);
              return Optional.empty();
            })
        .toCompletableFuture();
  }
}
