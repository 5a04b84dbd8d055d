package io.quorate.system.workload;

import io.quorate.system.harness.http.Session;
import io.quorate.system.workload.history.RecordedClient;
import io.quorate.system.workload.history.Recorder;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Writers and readers of single keys, each with its own connection. They run until the load is
 * closed.
 *
 * <p>Half of the writes go to contended registers, with and without conditions, and reveal the
 * order of operations. The others go to a ledger in which each key is written once, so that every
 * write can be compared with its result.
 */
public final class RegisterLoad implements AutoCloseable {
  private static final int TIMEOUT_MS = 10_000;

  private final Recorder recorder = new Recorder();
  private final ClientThreads clients = new ClientThreads("load");
  private volatile long pauseNanos;

  /** A gateway and a sign-in there. */
  public record SignedInGateway(URI gateway, Session session) {}

  /** What clients do. */
  public enum Mix {
    /** Operations on one key. */
    SINGLE_KEYS(8, 3),
    /** Batches and scans too, and more clients, so that a busy machine still does many. */
    ALL(18, 6);

    private final int writers;
    private final int readers;

    Mix(int writers, int readers) {
      this.writers = writers;
      this.readers = readers;
    }
  }

  public RegisterLoad(URI gateway, Session session, LoadKeys keys, long seed) {
    this(List.of(new SignedInGateway(gateway, session)), keys, seed, Mix.SINGLE_KEYS);
  }

  /** Starts the clients, which take turns in which gateway they use. */
  public RegisterLoad(List<SignedInGateway> endpoints, LoadKeys keys, long seed, Mix mix) {
    for (int id = 0; id < mix.writers + mix.readers; id++) {
      int client = id;
      SignedInGateway endpoint = endpoints.get(id % endpoints.size());
      OperationChooser chooser =
          new OperationChooser(client, keys, new Random(seed * 31 + id), mix);
      boolean isWriter = id < mix.writers;
      clients.start(
          TIMEOUT_MS,
          () ->
              new RecordedClient(
                  client, endpoint.gateway(), endpoint.session(), recorder, TIMEOUT_MS),
          http -> {
            LockSupport.parkNanos(pauseNanos);
            return isWriter ? chooser.write(http) : chooser.read(http);
          },
          RecordedClient::close);
    }
  }

  /** Of a load of single keys. */
  public static int writers() {
    return Mix.SINGLE_KEYS.writers;
  }

  /** Makes each client pause before each operation, which leaves CPU time to restarting nodes. */
  public void pace(Duration pause) {
    pauseNanos = pause.toNanos();
  }

  public Recorder recorder() {
    return recorder;
  }

  /** Lets every client end its operation; fails when one of them met what it should not. */
  @Override
  public void close() {
    clients.close();
  }
}
