import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.grpc.Status;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/**
 * Runs jetcd for system-test/etcd-endurance. jetcd resumes its watches and leases by itself, so
 * only writes and the wait for the lock are repeated.
 */
record Endurance(String address, String user, String secret) {
  private static final int WRITERS = 50;
  private static final int TTL_SECONDS = 45;
  private static final int PAUSE_MS = 500;
  private static final int PATIENCE_SECONDS = 30;

  private interface Check {
    void run() throws Exception;
  }

  public static void main(String[] arguments) {
    // jetcd's threads would keep the JVM alive.
    try {
      new Endurance(arguments[0], arguments[1], arguments[2]).run();
      System.exit(0);
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void run() throws Exception {
    List<Check> checks = List.of(startWatch(), startLease(), startLock());
    System.out.println("ready");
    int rounds = writeUntil(inBackground(System.in::read));
    for (Check check : checks) {
      check.run();
    }
    System.out.println("passed after " + rounds + " rounds of writes");
  }

  private Check startWatch() throws Exception {
    Client client = connect();
    ByteSequence key = bytes("jetcd/quiet");
    await(client.getKVClient().put(key, bytes("first")));
    // The client resumes at the revision of the watch's creation, and would repeat an event of it.
    await(client.getKVClient().put(bytes("jetcd/other"), key));
    CompletableFuture<WatchEvent> event = new CompletableFuture<>();
    client
        .getWatchClient()
        .watch(
            key,
            response -> response.getEvents().forEach(event::complete),
            error -> report("watch", error));
    return () -> {
      await(connect().getKVClient().put(key, bytes("last")));
      expect(bytes("last"), await(event).getKeyValue().getValue());
    };
  }

  private Check startLease() throws Exception {
    Client client = connect();
    ByteSequence key = bytes("jetcd/leased");
    PutOption leased = PutOption.builder().withLeaseId(holdLease(client)).build();
    await(client.getKVClient().put(key, key, leased));
    return () -> expect(1L, await(client.getKVClient().get(key)).getCount());
  }

  private Check startLock() throws Exception {
    Client holder = connect();
    ByteSequence name = bytes("jetcd/lock");
    ByteSequence held = await(holder.getLockClient().lock(name, holdLease(holder))).getKey();
    Future<ByteSequence> acquired = inBackground(() -> acquire(connect(), name));
    return () -> {
      expect(false, acquired.isDone());
      await(holder.getLockClient().unlock(held));
      expect(1L, await(holder.getKVClient().get(await(acquired))).getCount());
    };
  }

  private static ByteSequence acquire(Client client, ByteSequence name) throws Exception {
    long lease = holdLease(client);
    while (true) {
      try {
        return client.getLockClient().lock(name, lease).get().getKey();
      } catch (ExecutionException e) {
        report("lock", e.getCause());
        Thread.sleep(PAUSE_MS);
      }
    }
  }

  private static long holdLease(Client client) throws Exception {
    long lease = await(client.getLeaseClient().grant(TTL_SECONDS)).getID();
    client
        .getLeaseClient()
        .keepAlive(
            lease,
            Observers.<LeaseKeepAliveResponse>builder()
                .onError(error -> report("lease", error))
                .build());
    return lease;
  }

  private int writeUntil(Future<?> finish) throws Exception {
    KV kv = connect().getKVClient();
    int rounds = 0;
    while (!finish.isDone()) {
      ByteSequence value = bytes(Integer.toString(++rounds));
      var puts =
          IntStream.range(0, WRITERS).mapToObj(n -> kv.put(bytes("jetcd/written/" + n), value));
      for (Future<?> put : puts.toList()) {
        try {
          await(put);
        } catch (ExecutionException e) {
          report("write", e.getCause());
        }
      }
      Thread.sleep(PAUSE_MS);
    }
    GetOption prefix = GetOption.builder().isPrefix(true).build();
    var written = await(kv.get(bytes("jetcd/written/"), prefix)).getKvs();
    expect(
        Collections.nCopies(WRITERS, bytes(Integer.toString(rounds))),
        written.stream().map(key -> key.getValue()).toList());
    return rounds;
  }

  private Client connect() {
    return Client.builder()
        .endpoints("http://" + address)
        .user(bytes(user))
        .password(bytes(secret))
        .build();
  }

  private static void report(String activity, Throwable error) {
    Object code =
        error instanceof EtcdException known
            ? known.getErrorCode()
            : Status.fromThrowable(error).getCode();
    System.out.println("error " + activity + ": " + code + ": " + error.getMessage());
  }

  private static <T> Future<T> inBackground(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    new Thread(task).start();
    return task;
  }

  private static <T> T await(Future<T> result) throws Exception {
    return result.get(PATIENCE_SECONDS, SECONDS);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", but got " + actual);
    }
  }
}
