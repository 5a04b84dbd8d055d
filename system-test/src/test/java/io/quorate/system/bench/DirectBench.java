package io.quorate.system.bench;

import io.quorate.client.AsyncKv;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.DevCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What the way straight to storage nodes brings to a Java program: the same client, through a
 * gateway and directly, in turns on one cluster. Started by {@code system-test/direct-bench}.
 */
public final class DirectBench {
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 256;
  private static final int ROUNDS = 5;
  private static final int[] IN_FLIGHT = {1, 32};

  private interface Operation {
    CompletableFuture<?> start(AsyncKv kv, String key);
  }

  private record Way(String name, QuorateClient client) {}

  private DirectBench() {}

  /**
   * Prints a line for each operation, way and number of calls in flight.
   *
   * @param arguments seconds of a round; 4 if there are none
   */
  public static void main(String[] arguments) throws Exception {
    Duration window =
        Duration.ofSeconds(arguments.length == 0 ? 4 : Integer.parseInt(arguments[0]));
    Map<String, String> environment = Map.of("QUORATE_GATEWAY_DIRECT_ACCESS", "true");
    try (DevCluster cluster =
            DevCluster.start("direct-bench", new DevCluster.Options(2, environment));
        QuorateClient gateway = signedIn(cluster, QuorateClient.builder(cluster.url()));
        QuorateClient direct = signedIn(cluster, QuorateClient.builder(cluster.url()).direct())) {
      List<Way> ways = List.of(new Way("gateway", gateway), new Way("direct", direct));
      byte[] value = new byte[VALUE_BYTES];
      Map<String, Operation> operations = new LinkedHashMap<>();
      operations.put("put", (kv, key) -> kv.put(key, value));
      operations.put("get", (kv, key) -> kv.get(key));
      for (int inFlight : IN_FLIGHT) {
        for (Map.Entry<String, Operation> operation : operations.entrySet()) {
          compare(operation.getKey(), operation.getValue(), ways, inFlight, window);
        }
      }
    }
  }

  private static QuorateClient signedIn(DevCluster cluster, QuorateClient.Builder builder)
      throws Exception {
    QuorateClient client = builder.build();
    var unused = client.auth().login("default", "admin", cluster.password());
    return client;
  }

  private static void compare(
      String name, Operation operation, List<Way> ways, int inFlight, Duration window)
      throws Exception {
    List<List<Double>> perSecond = new ArrayList<>();
    for (Way way : ways) {
      perSecond.add(new ArrayList<>());
      run(operation, way.client(), inFlight, window); // The JIT's.
    }
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < ways.size(); i++) {
        perSecond.get(i).add(run(operation, ways.get(i).client(), inFlight, window));
      }
    }
    double[] medians = new double[ways.size()];
    for (int i = 0; i < medians.length; i++) {
      medians[i] = perSecond.get(i).stream().sorted().toList().get(ROUNDS / 2);
      System.out.printf(
          "%s, %2d in flight, %-7s: %,8.0f a second, %,6.0f µs each; rounds %s%n",
          name,
          inFlight,
          ways.get(i).name(),
          medians[i],
          inFlight * 1e6 / medians[i],
          Arrays.toString(perSecond.get(i).stream().mapToLong(Math::round).toArray()));
    }
    System.out.printf(
        "%s, %2d in flight: direct/gateway %.2f%n", name, inFlight, medians[1] / medians[0]);
  }

  private static double run(
      Operation operation, QuorateClient client, int inFlight, Duration window) throws Exception {
    AtomicLong done = new AtomicLong();
    long begun = System.nanoTime();
    long until = begun + window.toNanos();
    List<CompletableFuture<@Nullable Void>> lanes = new ArrayList<>();
    for (int i = 0; i < inFlight; i++) {
      CompletableFuture<@Nullable Void> lane = new CompletableFuture<>();
      lanes.add(lane);
      next(operation, client.async().kv(), until, done, lane);
    }
    for (CompletableFuture<@Nullable Void> lane : lanes) {
      lane.get();
    }
    return done.get() * 1e9 / (System.nanoTime() - begun);
  }

  private static void next(
      Operation operation,
      AsyncKv kv,
      long until,
      AtomicLong done,
      CompletableFuture<@Nullable Void> lane) {
    if (System.nanoTime() - until >= 0) {
      lane.complete(null);
      return;
    }
    String key = "bench/" + ThreadLocalRandom.current().nextInt(KEYS);
    var unused =
        operation
            .start(kv, key)
            .whenComplete(
                (result, error) -> {
                  if (error != null) {
                    lane.completeExceptionally(error);
                  } else {
                    done.incrementAndGet();
                    next(operation, kv, until, done, lane);
                  }
                });
  }
}
