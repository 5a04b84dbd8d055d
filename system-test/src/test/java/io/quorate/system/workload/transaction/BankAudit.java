package io.quorate.system.workload.transaction;

import io.quorate.storage.node.NodeCalls;
import io.quorate.system.harness.Await;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.BankReader.Way;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads the {@link Bank} in all ways by turns, at each gateway. {@link #close} fails if a read has
 * returned a state that is not whole. Reads that fail are only noted.
 */
public final class BankAudit implements AutoCloseable {
  private static final int PATIENCE_MS = 60_000;

  /** A read of the past can reach a state that is somewhat earlier than its time. */
  private static final long SETTLE_MS = 1_000;

  private final NodeCalls grpc = new NodeCalls("", Optional.empty());
  private final ClientThreads readers = new ClientThreads("audit");
  private final Map<Way, Integer> successes = new ConcurrentSkipListMap<>();
  private final Map<Way, String> failures = new ConcurrentSkipListMap<>();

  /**
   * Starts the readers.
   *
   * @param nodes the nodes' addresses
   * @param wholeSinceMs since when the bank has been changed only by its transactions
   */
  public BankAudit(
      List<SignedInGateway> endpoints, List<String> nodes, long wholeSinceMs, long seed)
      throws InterruptedException {
    long sinceMs = wholeSinceMs + SETTLE_MS;
    Await.untilTrue("the bank has a past", () -> System.currentTimeMillis() > sinceMs);
    for (int id = 0; id < endpoints.size(); id++) {
      SignedInGateway endpoint = endpoints.get(id);
      Random random = new Random(seed * 53 + id);
      AtomicInteger turn = new AtomicInteger(random.nextInt(Way.values().length));
      readers.start(
          PATIENCE_MS,
          () -> new BankReader(endpoint, nodes, grpc, sinceMs, random),
          reader ->
              read(reader, List.of(Way.values()).get(turn.getAndIncrement() % Way.values().length)),
          BankReader::close);
    }
  }

  private boolean read(BankReader reader, Way way) {
    try {
      Map<String, String> state = reader.read(way);
      if (way.readsOneInstant()) {
        Bank.requireConsistent(way.toString(), state);
      } else {
        Bank.requireWhole(way.toString(), state);
      }
      successes.merge(way, 1, Integer::sum);
      return true;
    } catch (IOException e) {
      failures.put(way, e.toString());
      return false;
    }
  }

  /** Waits until each way has succeeded this many more times. */
  public void awaitMore(int count) throws InterruptedException {
    Await.until("each way of reading succeeds", Await.PATIENCE, more(count));
  }

  /** Holds when each way has succeeded this many more times. */
  public Await.Condition more(int count) {
    Map<Way, Integer> before = Map.copyOf(successes);
    return () ->
        Arrays.stream(Way.values())
            .filter(way ->
                !readers.hasFailed()
                    && successes.getOrDefault(way, 0) < before.getOrDefault(way, 0) + count)
            .findFirst()
            .map(way -> way + ": " + failures.get(way));
  }

  public Map<Way, Integer> successes() {
    return successes;
  }

  /** The last failure of each way that has had one. */
  public Map<Way, String> failures() {
    return failures;
  }

  @Override
  public void close() {
    try (grpc) {
      readers.close();
    }
  }
}
