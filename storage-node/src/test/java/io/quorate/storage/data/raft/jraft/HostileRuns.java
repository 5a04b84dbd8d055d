package io.quorate.storage.data.raft.jraft;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorate.storage.data.raft.jraft.HostileFaults.Kind;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Quality;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/**
 * Runs seeds, several at a time, because a run mostly waits for timers. A run has a few rounds of
 * faults, and the group must settle after each: a later election would hide a stuck follower.
 */
public final class HostileRuns {
  private static final int ROUNDS = 3;
  private static final int CONCURRENT_RUNS = Integer.getInteger("raft.concurrency", 6);
  private static final List<Integer> FOUNDERS = List.of(3, 3, 3, 3, 4, 5);
  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final List<Quality> QUALITIES =
      List.of(
          Quality.SOUND,
          Quality.SOUND,
          new Quality(0, 10, 50, 10),
          new Quality(2, 2, 10, 40),
          new Quality(10, 10, 30, 20));

  private final Path directory;
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final LongAdder writes = new LongAdder();
  private final LongAdder reads = new LongAdder();
  private final LongAdder stalls = new LongAdder();

  private HostileRuns(Path directory) {
    this.directory = directory;
  }

  /**
   * Returns a description of each seed that failed.
   *
   * @param stopAt no more seeds start after a failure that contains this text
   */
  public static List<String> failures(Path directory, long first, int count, String stopAt) {
    // JRaft logs each lost message as a warning or an error.
    Logger jraft = (Logger) LoggerFactory.getLogger("com.alipay");
    Level level = jraft.getLevel();
    jraft.setLevel(Level.toLevel(System.getProperty("raft.log"), Level.OFF));
    try {
      return new HostileRuns(directory).runAll(first, count, stopAt);
    } finally {
      jraft.setLevel(level);
    }
  }

  private List<String> runAll(long first, int count, String stopAt) {
    ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_RUNS);
    LongAdder seeds = new LongAdder();
    try {
      CompletableFuture.allOf(
              LongStream.range(first, first + count)
                  .mapToObj(seed ->
                      CompletableFuture.runAsync(
                          () -> {
                            if (failures.stream().noneMatch(found -> found.contains(stopAt))) {
                              run(seed);
                              seeds.increment();
                            }
                          },
                          threads))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } finally {
      threads.shutdown();
    }
    System.out.println(
        "hostile delivery: seeds=%s failed=%s writes=%s reads=%s follower_stalls=%s"
            .formatted(seeds, failures.size(), writes, reads, stalls));
    return List.copyOf(failures);
  }

  private void run(long seed) {
    // Each fault has a generator of its own, so that its timing can't change the later faults.
    SplittableRandom plan = new SplittableRandom(seed);
    List<Object> done = new ArrayList<>();
    int founders = FOUNDERS.get(plan.nextInt(FOUNDERS.size()));
    try (HostileGroup group = new HostileGroup(directory, founders, plan.nextLong())) {
      group.settle();
      for (int round = 0; round < ROUNDS; round++) {
        Quality quality = QUALITIES.get(plan.nextInt(QUALITIES.size()));
        done.add(quality);
        group.network.setQuality(quality);
        if (plan.nextInt(3) == 0) {
          done.add("SLOW_DISKS");
          new HostileFaults(group, new Random(plan.nextLong())).slowDisks();
        }
        for (int faults = 1 + plan.nextInt(2); faults > 0; faults--) {
          Kind kind = KINDS.get(plan.nextInt(KINDS.size()));
          done.add(kind);
          group.serve(30);
          new HostileFaults(group, new Random(plan.nextLong())).inject(kind);
        }
        group.settle();
      }
      group.finish();
      writes.add(group.history.writes());
      reads.add(group.history.reads());
      group.nodes.forEach(node -> stalls.add(node.followerStalls()));
    } catch (RuntimeException | AssertionError e) {
      String failure = "seed " + seed + " after " + done + ": " + e;
      LoggerFactory.getLogger(HostileRuns.class).error("seed {} failed after {}", seed, done, e);
      failures.add(failure);
    }
  }
}
