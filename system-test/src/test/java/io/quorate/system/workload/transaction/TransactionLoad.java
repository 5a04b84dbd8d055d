package io.quorate.system.workload.transaction;

import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.Transaction.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that run list-append transactions and increments until the load is closed. There are few
 * lists, so that transactions conflict. Some clients retry their increments under idempotency keys,
 * and their counters must be exact.
 */
public final class TransactionLoad implements AutoCloseable {
  private static final int CLIENTS = 4;
  private static final int TIMEOUT_MS = 10_000;
  private static final int ONCE_CLIENTS = 2;
  private static final int ONCE_PATIENCE_MS = 30_000;

  /** Only the snapshot scans of a history have more steps. */
  public static final int MOST_STEPS = 4;

  /** Which keys one transaction may have. */
  public enum Reach {
    /** The keys of one tag. */
    ONE_SHARD,
    /**
     * The keys of any tags. The history then also has gets, snapshot scans, and transactions that
     * are retried under idempotency keys.
     */
    ANY_KEYS
  }

  private final Reach reach;
  private final TransactionRecorder recorder;
  private final AtomicInteger lastId = new AtomicInteger();
  private final ListKeys lists;
  private final List<String> tags;
  private final ClientThreads clients = new ClientThreads("transactions");

  /** Starts the clients, which take turns in which gateway they use. */
  public TransactionLoad(List<SignedInGateway> endpoints, LoadKeys keys, long seed) {
    this(endpoints, keys, Reach.ONE_SHARD, seed);
  }

  public TransactionLoad(List<SignedInGateway> endpoints, LoadKeys keys, Reach reach, long seed) {
    this.reach = reach;
    this.lists = new ListKeys(keys);
    this.recorder = new TransactionRecorder(lists);
    this.tags = keys.tags();
    for (int id = 0; id < CLIENTS; id++) {
      int client = id;
      SignedInGateway endpoint = endpoints.get(id % endpoints.size());
      Random random = new Random(seed * 31 + id);
      clients.start(
          TIMEOUT_MS,
          () -> new TransactionClient(client, endpoint, recorder, TIMEOUT_MS),
          http -> next(http, random),
          TransactionClient::close);
    }
    for (int id = 0; id < ONCE_CLIENTS; id++) {
      int client = CLIENTS + id;
      Random random = new Random(seed * 37 + id);
      clients.start(
          ONCE_PATIENCE_MS,
          () -> new IdempotentClient(client, endpoints, random),
          http -> once(client, http, random),
          IdempotentClient::close);
    }
    for (int id = 0; reach == Reach.ANY_KEYS && id < CLIENTS; id++) {
      int client = CLIENTS + ONCE_CLIENTS + id;
      Random random = new Random(seed * 41 + id);
      clients.start(
          ONCE_PATIENCE_MS,
          () -> new IdempotentClient(client, endpoints, random),
          http -> retried(client, http, random),
          IdempotentClient::close);
    }
  }

  public TransactionRecorder recorder() {
    return recorder;
  }

  private boolean once(int id, IdempotentClient client, Random random) {
    String key = lists.onceCounter(tag(random));
    long called = System.nanoTime();
    long value = client.increment(key, UUID.randomUUID().toString(), why -> {});
    recorder.add(new Increment(id, key, called, System.nanoTime(), Completion.COMMITTED, value));
    return true;
  }

  private boolean retried(int id, IdempotentClient client, Random random) {
    ListRequest request = request(tag(random), random);
    long called = System.nanoTime();
    List<Step> steps = request.happened(client.transact(request.body()));
    recorder.add(
        new Transaction(request.id(), id, steps, called, System.nanoTime(), Completion.COMMITTED));
    return true;
  }

  private boolean next(TransactionClient client, Random random) {
    String tag = tag(random);
    if (random.nextInt(5) == 0) {
      return client.increment(lists.counter(tag, random.nextInt(Integer.MAX_VALUE)));
    } else if (reach == Reach.ANY_KEYS && random.nextInt(4) == 0) {
      return random.nextInt(20) == 0
          ? client.scanSnapshot(lastId.incrementAndGet(), lists)
          : client.get(lastId.incrementAndGet(), list(tag, random));
    }
    return client.transact(request(tag, random));
  }

  private ListRequest request(String tag, Random random) {
    int id = lastId.incrementAndGet();
    List<Step> steps = new ArrayList<>();
    int least = reach == Reach.ANY_KEYS ? 2 : 1;
    int count = random.nextInt(least, MOST_STEPS + 1);
    for (int i = 0; i < count; i++) {
      String key = list(tag, random);
      long unique = (long) id * MOST_STEPS + i;
      steps.add(
          random.nextBoolean() ? new Step.Append(key, unique) : new Step.Read(key, List.of()));
    }
    // Lists of any tags are many, so they stay shorter.
    int mostWrites = reach == Reach.ANY_KEYS ? 20 : 200;
    return new ListRequest(
        id,
        steps,
        random.nextInt(4) == 0
            ? new ListRequest.Guard(list(tag, random), random.nextInt(mostWrites))
            : null);
  }

  private String list(String tag, Random random) {
    return lists.list(
        reach == Reach.ANY_KEYS ? tag(random) : tag, random.nextInt(Integer.MAX_VALUE));
  }

  private String tag(Random random) {
    return tags.get(random.nextInt(tags.size()));
  }

  /** Lets every client end its request; fails when one of them met what it should not. */
  @Override
  public void close() {
    clients.close();
  }
}
