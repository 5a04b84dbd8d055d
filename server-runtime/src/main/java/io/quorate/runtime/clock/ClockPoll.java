package io.quorate.runtime.clock;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the wall clocks of the voters of {@code meta} for this server's cluster clock. While that
 * clock is steady, a long poll at each voter replaces most rounds, and its end starts the next one.
 * For one thread, which it does not block.
 */
public final class ClockPoll {
  /** How often {@link #tick} is to be called. Until the clock is set, each tick starts a round. */
  public static final long TICK_MS = 400;

  private static final Logger LOG = LoggerFactory.getLogger(ClockPoll.class);
  private static final long INTERVAL_MS = 2_000;
  private static final StatusRequest REQUEST = StatusRequest.newBuilder().setTimeOnly(true).build();
  private static final long TIMEOUT_MS = 1_000;
  private static final long LONG_POLL_TIMEOUT_MS = 150_000;

  /**
   * Slewing also moves the monotonic clock, so it ends no long poll. At chrony's limit of a
   * twelfth, it stays below {@link ClusterClock#STEP_MS} for this long.
   */
  private static final long STEADY_INTERVAL_MS = 20_000;

  /** A wall clock that has moved by more than this against its monotonic clock is read again. */
  private static final long MOVED_MS = 20;

  private record VoterReading(NodeStatus status, ClockOffset offset) {
    /** An older node has no long polls, and a slow reply can hide a skew. */
    boolean canBeWatched() {
      return status.hasClockOffsetMs()
          && offset.mostMs() - offset.leastMs() <= ClusterClock.TOLERANCE_MS;
    }
  }

  /** Requests a node's status. */
  public interface Nodes {
    CompletionStage<NodeStatus> status(String nodeId, StatusRequest request, long timeoutMs);
  }

  private final ClusterClock clock;
  private final Supplier<Optional<CatalogView>> catalog;
  private final Nodes nodes;
  private final Map<String, CompletableFuture<?>> longPolls = new HashMap<>();
  private CompletableFuture<List<VoterReading>> round =
      CompletableFuture.completedFuture(List.of());
  private List<String> voters = List.of();
  private long votersRevision = -1;
  private long startedMs;

  public ClockPoll(ClusterClock clock, Supplier<Optional<CatalogView>> catalog, Nodes nodes) {
    this.clock = clock;
    this.catalog = catalog;
    this.nodes = nodes;
  }

  /** This process's response to a request with {@code time_only}. */
  public static NodeStatus ownReading(String nodeId) {
    long wallMs = System.currentTimeMillis();
    return NodeStatus.newBuilder()
        .setNodeId(nodeId)
        .setTimeMs(wallMs)
        .setClockOffsetMs(wallMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime()))
        .build();
  }

  /** Whether a wall clock was set between two readings. */
  public static boolean isOutdated(NodeStatus known, NodeStatus current) {
    return Math.abs(current.getClockOffsetMs() - known.getClockOffsetMs()) > MOVED_MS;
  }

  public void tick() {
    if (round.isDone()
        && (!clock.isSet() || clock.monotonicMs() - startedMs > INTERVAL_MS - TICK_MS / 2)) {
      catalog
          .get()
          .map(this::votersOf)
          .filter(all -> !all.isEmpty() && !isWatching(all))
          .ifPresent(this::poll);
    }
  }

  private List<String> votersOf(CatalogView view) {
    if (view.getRevision() != votersRevision) {
      votersRevision = view.getRevision();
      voters =
          Memberships.group(view, CatalogKeys.GROUP)
              .map(meta -> List.copyOf(Memberships.of(meta).getVotersList()))
              .orElse(List.of());
    }
    return voters;
  }

  /**
   * Begins the long polls that the last round allows, and returns whether they make a round
   * needless.
   */
  private boolean isWatching(List<String> all) {
    List<VoterReading> readings = round.join();
    if (clock.monotonicMs() - startedMs >= STEADY_INTERVAL_MS
        || !clock.isSteady(MOVED_MS)
        || readings.size() != all.size()) {
      return false;
    }
    for (VoterReading reading : readings) {
      if (!reading.canBeWatched()
          || !all.contains(reading.status().getNodeId())
          || longPolls
              .computeIfAbsent(reading.status().getNodeId(), voter -> awaitChange(reading.status()))
              .isDone()) {
        return false;
      }
    }
    return true;
  }

  private CompletableFuture<?> awaitChange(NodeStatus known) {
    return nodes
        .status(
            known.getNodeId(), REQUEST.toBuilder().setKnown(known).build(), LONG_POLL_TIMEOUT_MS)
        .toCompletableFuture();
  }

  private void poll(List<String> all) {
    startedMs = clock.monotonicMs();
    longPolls.values().removeIf(CompletableFuture::isDone);
    List<CompletableFuture<Optional<VoterReading>>> replies = all.stream().map(this::read).toList();
    round =
        CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
            .thenApply(done -> {
              List<VoterReading> readings =
                  replies.stream().flatMap(one -> one.join().stream()).toList();
              clock.observe(readings.stream().map(VoterReading::offset).toList(), all.size());
              return readings;
            })
            .exceptionally(error -> {
              LOG.error("readings of the clocks not used, retrying", error);
              return List.of();
            });
  }

  private CompletableFuture<Optional<VoterReading>> read(String voter) {
    long sentMs = clock.monotonicMs();
    return nodes
        .status(voter, REQUEST, TIMEOUT_MS)
        .thenApply(reply ->
            Optional.of(reply)
                .filter(status -> status.getTimeMs() != 0 && status.getNodeId().equals(voter))
                .map(status ->
                    new VoterReading(
                        status, ClockOffset.of(status.getTimeMs(), sentMs, clock.monotonicMs()))))
        .exceptionally(error -> {
          LOG.debug("clock not read node={}", voter, error);
          return Optional.empty();
        })
        .toCompletableFuture();
  }
}
