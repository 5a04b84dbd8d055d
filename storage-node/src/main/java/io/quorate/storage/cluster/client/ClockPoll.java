package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.platform.clock.ClockOffset;
import io.quorate.storage.platform.clock.ClusterClock;
import io.quorate.storage.platform.clock.MonotonicClock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the wall clocks of the voters of {@code meta} for this node's cluster clock. For one
 * thread, which it does not block.
 */
public final class ClockPoll {
  /** How often {@link #tick} is to be called. Until the clock is set, each tick starts a round. */
  public static final long TICK_MS = 250;

  private static final Logger LOG = LoggerFactory.getLogger(ClockPoll.class);
  private static final long INTERVAL_MS = 2_000;
  private static final long TIMEOUT_MS = 1_000;
  private static final StatusRequest REQUEST = StatusRequest.newBuilder().setTimeOnly(true).build();

  private final String nodeId;
  private final ClusterClock clock;
  private final CatalogFeed feed;
  private final PeerCalls peers;
  private CompletableFuture<?> round = CompletableFuture.completedFuture(true);
  private long startedMs;

  public ClockPoll(String nodeId, ClusterClock clock, CatalogFeed feed, PeerCalls peers) {
    this.nodeId = nodeId;
    this.clock = clock;
    this.feed = feed;
    this.peers = peers;
  }

  public void tick() {
    if (round.isDone() && (!clock.isSet() || MonotonicClock.nowMs() - startedMs >= INTERVAL_MS)) {
      feed.current()
          .flatMap(view -> Memberships.group(view, CatalogKeys.GROUP))
          .ifPresent(meta -> poll(Memberships.of(meta).getVotersList()));
    }
  }

  private void poll(List<String> voters) {
    startedMs = MonotonicClock.nowMs();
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
    long sentMs = MonotonicClock.nowMs();
    if (voter.equals(nodeId)) {
      return CompletableFuture.completedFuture(
          Optional.of(ClockOffset.of(System.currentTimeMillis(), sentMs, MonotonicClock.nowMs())));
    }
    return peers
        .call(voter, Methods.NODE_STATUS, REQUEST, TIMEOUT_MS)
        .thenApply(
            reply ->
                Optional.of(reply)
                    .filter(status -> status.getTimeMs() != 0 && status.getNodeId().equals(voter))
                    .map(
                        status ->
                            ClockOffset.of(status.getTimeMs(), sentMs, MonotonicClock.nowMs())))
        .exceptionally(
            error -> {
              LOG.debug("clock not read node={}", voter, error);
              return Optional.empty();
            })
        .toCompletableFuture();
  }
}
