package io.quorate.system.move;

import io.quorate.client.admin.MoveRequests.ShardRange;
import io.quorate.system.workload.ClientThreads;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Moves a tenant and ranges of its shards between groups, on its own thread until it is closed.
 * Each move needs a {@link #permit}, so at most two end during one request, however long that
 * takes.
 */
final class RandomMover implements AutoCloseable {
  /** What a move was. A return leads to a group that the tenant had left altogether. */
  enum Shape {
    WHOLE,
    SPLIT,
    MERGE,
    RETURN
  }

  private static final int JOB_MS = 60_000;

  private final Moves moves;
  private final String tenant;
  private final List<String> groups;
  private final Random random;
  private final ClientThreads thread = new ClientThreads("mover");
  private final Set<String> visited = new HashSet<>();
  private final Map<Shape, Integer> shapes = new ConcurrentSkipListMap<>();
  private final AtomicInteger finished = new AtomicInteger();
  private final AtomicBoolean isPermitted = new AtomicBoolean();
  private volatile boolean hasEnded;

  RandomMover(Moves moves, String tenant, List<String> groups, long seed) {
    this.moves = moves;
    this.tenant = tenant;
    this.groups = groups;
    this.random = new Random(seed);
    thread.start(JOB_MS, () -> this, RandomMover::move, ended -> hasEnded = true);
  }

  void permit() {
    isPermitted.set(true);
  }

  /** The number of finished jobs. Each moves a shard at most once, and one more may be running. */
  int finished() {
    return finished.get();
  }

  Map<Shape, Integer> shapes() {
    return shapes;
  }

  /** Whether a move has failed; {@link #close} then throws. */
  boolean hasEnded() {
    return hasEnded;
  }

  private Set<String> owners() {
    return Set.copyOf(moves.shards(tenant).stream().map(ShardRange::group).toList());
  }

  private boolean move() {
    if (!isPermitted.getAndSet(false)) {
      return true;
    }
    Set<String> before = owners();
    visited.addAll(before);
    String target = groups.get(random.nextInt(groups.size()));
    int first = random.nextInt(Twins.SHARDS / 4) * 4;
    String range =
        random.nextBoolean() ? null : first + "-" + (first + random.nextInt(Twins.SHARDS - first));
    try {
      if (moves.move(tenant, target, range) == null) {
        return true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted during a move", e);
    }
    int change = owners().size() - before.size();
    count(Shape.WHOLE, change == 0 && before.size() == 1);
    count(Shape.SPLIT, change > 0);
    count(Shape.MERGE, change < 0);
    count(Shape.RETURN, visited.contains(target) && !before.contains(target));
    finished.incrementAndGet();
    return true;
  }

  private void count(Shape shape, boolean applies) {
    shapes.merge(shape, applies ? 1 : 0, Integer::sum);
  }

  @Override
  public void close() {
    thread.close();
  }
}
