package io.quorate.system.bench.neighbours;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.BulkWrite;
import io.quorate.client.QuorateClient;
import io.quorate.system.bench.etcd.EtcdConnection;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;

/** A tenant without limits, and the connections of its current load. Thread-safe. */
final class BenchTenant implements AutoCloseable {
  /** The number of keys below {@code k/}, in folders of 1,000. */
  static final int KEYS = 100_000;

  static final int BULK_KEYS = 10_000;
  static final String VALUE = "v".repeat(100);

  private final URI url;
  private final URI etcdUrl;
  private final String apiKey;
  private final QuorateClient client;
  private final Queue<Runnable> disconnects = new ConcurrentLinkedQueue<>();
  private boolean isFilled;

  BenchTenant(URI url, URI etcdUrl, String apiKey) {
    this.url = url;
    this.etcdUrl = etcdUrl;
    this.apiKey = apiKey;
    this.client = signIn(QuorateClient.builder(url));
  }

  private QuorateClient signIn(QuorateClient.Builder builder) {
    QuorateClient signedIn = builder.timeout(Duration.ofMinutes(1)).build();
    var _ = signedIn.auth().loginWithApiKey(apiKey);
    return signedIn;
  }

  static String key(int number) {
    return String.format(Locale.ROOT, "k/%03d/%03d", number / 1_000, number % 1_000);
  }

  static byte[] value(int bytes) {
    return "v".repeat(bytes).getBytes(UTF_8);
  }

  /** Writes the {@link #KEYS} unless they exist. */
  synchronized void fill() throws IOException {
    for (int from = 0; !isFilled && from < KEYS; from += BULK_KEYS) {
      int first = from;
      bulk(i -> key(first + i));
    }
    isFilled = true;
  }

  long bulk(IntFunction<String> keys) throws IOException {
    BulkWrite write = new BulkWrite();
    byte[] value = VALUE.getBytes(UTF_8);
    for (int i = 0; i < BULK_KEYS; i++) {
      write.put(keys.apply(i).getBytes(UTF_8), value);
    }
    return bulk(write);
  }

  /** The Java client retries a rejected request as Retry-After says. */
  long bulk(BulkWrite write) throws IOException {
    return FailedRequest.requireAll(client.kv().bulk(write).written(), write.size());
  }

  TenantConnection http() {
    TenantConnection connection = new TenantConnection(url, this::authorization);
    disconnects.add(connection::close);
    return connection;
  }

  EtcdConnection grpc() {
    return grpcTo(url);
  }

  EtcdConnection etcd() {
    return grpcTo(etcdUrl);
  }

  private EtcdConnection grpcTo(URI server) {
    EtcdConnection connection =
        new EtcdConnection(server, () -> Map.of("authorization", authorization()));
    disconnects.add(connection::close);
    return connection;
  }

  QuorateClient direct() {
    QuorateClient direct = signIn(QuorateClient.builder(url).direct());
    disconnects.add(direct::close);
    return direct;
  }

  private String authorization() {
    return "Bearer " + client.auth().accessToken();
  }

  /** Closes the connections of a load that has ended. */
  void disconnect() {
    for (Runnable next = disconnects.poll(); next != null; next = disconnects.poll()) {
      next.run();
    }
  }

  @Override
  public void close() {
    disconnect();
    client.close();
  }
}
