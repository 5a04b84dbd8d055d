package io.quorate.system.acceptance.tls;

import io.quorate.client.QuorateClient;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that write and read without a pause until the load is closed. Some keep their connection,
 * some connect for each request, and some sign in for each request. Only the Java client retries.
 */
public final class RequestLoad implements AutoCloseable {
  private static final int TIMEOUT_MS = 15_000;

  private final DevCluster cluster;
  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong requests = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean ended;

  private interface Client {
    void request(int number) throws IOException;
  }

  public RequestLoad(DevCluster cluster) {
    this.cluster = cluster;
  }

  /** Two that keep their connections and two that do not. */
  public RequestLoad withConnections() {
    for (int i = 0; i < 4; i++) {
      String key = "/v1/kv/load/" + i;
      HttpConnection connection = new HttpConnection(cluster.url(), TIMEOUT_MS);
      boolean isKept = i < 2;
      add(number -> {
        byte[] value = Integer.toString(number).getBytes(StandardCharsets.UTF_8);
        String token = cluster.session().authorization();
        expect(connection.send("PUT", key, value, "Authorization", token), 200, 201);
        Response read = connection.send("GET", key, new byte[0], "Authorization", token);
        expect(read, 200, 200);
        if (!read.text().equals(Integer.toString(number))) {
          throw new IOException("read " + read.text() + " after writing " + number);
        }
        if (!isKept) {
          connection.close();
        }
      });
    }
    return this;
  }

  /** One that signs in before each request, so that its tokens are always the newest. */
  RequestLoad withSignIns() {
    HttpConnection connection = new HttpConnection(cluster.url(), TIMEOUT_MS);
    add(number -> {
      String token = cluster.signIn("default").authorization();
      expect(
          connection.send("GET", "/v1/auth/whoami", new byte[0], "Authorization", token), 200, 200);
    });
    return this;
  }

  /** The Java client, which repeats what it may by its own rules. */
  RequestLoad with(QuorateClient.Builder builder) {
    QuorateClient client = builder.build();
    var _ = client.auth().login("default", "admin", cluster.password());
    add(number -> {
      var written = client.kv().put("load/java", new byte[] {(byte) number});
      if (client.kv().get("load/java").isEmpty()) {
        throw new IOException("nothing there after " + written);
      }
    });
    return this;
  }

  private void add(Client client) {
    Thread thread = new Thread(() -> run(client), "load-" + threads.size());
    threads.add(thread);
    thread.start();
  }

  private void run(Client client) {
    for (int number = 0; !ended; number++) {
      try {
        client.request(number);
      } catch (IOException | RuntimeException e) {
        failures.add(Thread.currentThread().getName() + " at " + number + ": " + e);
      }
      requests.incrementAndGet();
    }
  }

  private static void expect(Response answer, int status, int or) throws IOException {
    if (answer.status() != status && answer.status() != or) {
      throw new IOException("answered " + answer);
    }
  }

  long requests() {
    return requests.get();
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  @Override
  public void close() {
    ended = true;
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
