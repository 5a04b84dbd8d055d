package io.quorate.system.workload.expiry;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.harness.Await;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.RecordedClient;
import io.quorate.system.workload.history.Request;
import io.quorate.system.workload.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that write and read keys with TTLs, and owners of leases. They are deliberately slow:
 * expiration depends on time and not on load, and the other workloads need the CPU.
 */
public final class ExpiryLoad implements AutoCloseable {
  private static final int WRITERS = 2;
  private static final int OWNERS = 3;
  private static final int KEYS_PER_TAG = 2;
  private static final int FINAL_READER = 9_998;
  private static final int TIMEOUT_MS = 10_000;
  private static final int OWNER_PATIENCE_MS = 30_000;
  private static final long LASTING_MS = 3_600_000;

  private final ExpiryRecorder recorder;
  private final List<String> tags;
  private final AtomicInteger values = new AtomicInteger();
  private final ClientThreads clients = new ClientThreads("ending");

  /** Starts the clients. */
  public ExpiryLoad(List<SignedInGateway> endpoints, LoadKeys keys, long seed) {
    this.recorder = new ExpiryRecorder(keys);
    this.tags = keys.tags();
    for (int id = 0; id < WRITERS; id++) {
      int client = id;
      SignedInGateway endpoint = endpoints.get(id % endpoints.size());
      Random random = new Random(seed * 43 + id);
      clients.start(
          TIMEOUT_MS,
          () ->
              new RecordedClient(
                  client,
                  endpoint.gateway(),
                  endpoint.session(),
                  recorder.operations(),
                  TIMEOUT_MS),
          http -> slowly(() -> next(http, client, random)),
          RecordedClient::close);
    }
    for (int id = 0; id < OWNERS; id++) {
      int client = WRITERS + id;
      Random random = new Random(seed * 43 + client);
      clients.start(
          OWNER_PATIENCE_MS,
          () -> new LeaseOwner(client, endpoints, keys, recorder, random),
          owner -> slowly(owner::next),
          LeaseOwner::close);
    }
  }

  /** Clients make a longer pause after what was refused, which is the pace wanted here. */
  private static boolean slowly(Runnable action) {
    action.run();
    return false;
  }

  private void next(RecordedClient http, int client, Random random) {
    if (random.nextInt(10) == 0) {
      String tag = tags.get(random.nextInt(tags.size()));
      List<Request> batch = new ArrayList<>();
      for (int number = 0; number < KEYS_PER_TAG; number++) {
        batch.add(new Request(recorder.shared(tag, number), action(client, random)));
      }
      http.perform(batch);
    } else {
      String tag = tags.get(random.nextInt(tags.size()));
      http.perform(recorder.shared(tag, random.nextInt(KEYS_PER_TAG)), action(client, random));
    }
  }

  private Action action(int client, Random random) {
    String value = "t" + client + "-" + values.incrementAndGet();
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3 -> new Action.PutEnding(value, 1_000, "");
      case 4, 5 -> new Action.PutEnding(value, 2_000, "");
      case 6 -> new Action.PutEnding(value, LASTING_MS, "");
      case 7 -> new Action.Put(value);
      case 8 -> new Action.PutIfAbsent(value);
      case 9 -> new Action.Delete();
      default -> new Action.Read();
    };
  }

  public ExpiryRecorder recorder() {
    return recorder;
  }

  /** Lets every client end its request; fails when one of them met what it should not. */
  @Override
  public void close() {
    clients.close();
  }

  /**
   * Waits until all has ended that does not last, and reads each key, for the judge. Late is not
   * judged. The clients must have stopped.
   */
  public void awaitEnds(SignedInGateway endpoint) throws InterruptedException {
    ExpiryTimes ends = recorder.ends();
    try (RecordedClient reader =
        new RecordedClient(
            FINAL_READER,
            endpoint.gateway(),
            endpoint.session(),
            recorder.operations(),
            TIMEOUT_MS)) {
      for (String key : recorder.keys()) {
        Await.until("the end of " + key, PATIENCE, () -> notEnded(ends, reader, key));
      }
    }
  }

  private static Optional<String> notEnded(ExpiryTimes ends, RecordedClient reader, String key) {
    long called = System.nanoTime();
    Result result = reader.perform(key, new Action.Read()).result();
    boolean isOver =
        result instanceof Result.Absent
            || (result instanceof Result.Found found && isDecided(ends, found.value(), called));
    return isOver ? Optional.empty() : Optional.of(result.toString());
  }

  /** Whether nobody need wait for its end: it stays, or it is wrong already that it is there. */
  private static boolean isDecided(ExpiryTimes ends, String value, long nowNanos) {
    LeaseLifetime lease = ends.leaseOf(value);
    return ends.isLasting(value, nowNanos) || (lease != null && lease.goneNanos() < nowNanos);
  }
}
