package io.quorate.system.fault.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.system.fault.planted.CostMeter.Cost;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.KvApi;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Compares the bytes that each server allocates for an operation, and its system calls, with
 * recorded values. A loss of a few percent hides in the noise of a benchmark, but not in these
 * counts. {@code -Dcosts.write=true} records new values.
 *
 * <p>One client sends one request at a time, so nothing depends on batching. The servers run
 * without the optimizing compiler, whose escape analysis varies. Background work only adds to a
 * count, so the cheapest of several rounds counts, less what a nearly idle server spends in that
 * time.
 */
@SlowTest
@Tag(Suite.BASE)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OperationCostIT {
  private static final Path RECORDED =
      Distribution.find().root().resolve("system-test/src/test/resources/operation-costs.txt");
  private static final int ROUNDS = 5;
  private static final int IDLE_MS = 1_000;
  private static final int WAKE_MS = 250;

  private enum Load {
    PUT_SMALL("PUT", 256, 400),
    GET_SMALL("GET", 256, 800),
    PUT_LARGE("PUT", 64 << 10, 60),
    GET_LARGE("GET", 64 << 10, 120);

    final String method;
    final int valueBytes;
    final int operations;

    Load(String method, int valueBytes, int operations) {
      this.method = method;
      this.valueBytes = valueBytes;
      this.operations = operations;
    }

    /** Half a copy of a large value, so that a whole copy always shows. */
    Cost allowedAbove(Cost recorded) {
      double bytes = valueBytes > 1_024 ? valueBytes / 2.0 : Math.max(512, recorded.bytes() / 10);
      return new Cost(bytes, Math.max(1, recorded.systemCalls() / 4));
    }
  }

  private final Map<String, CostMeter> meters = new LinkedHashMap<>();
  private final Map<String, Cost> idlePerNano = new LinkedHashMap<>();
  private PlantedCluster planted;

  @BeforeAll
  void start() throws Exception {
    assumeTrue(Runtime.version().feature() == 25, "the costs were recorded with Java 25");
    planted = PlantedCluster.start("operation-costs");
    DevCluster cluster = planted.cluster();
    Leaders.everything(cluster, cluster.node("n1"));
    meters.put("gateway", new CostMeter(cluster.gateway().pid()));
    meters.put("leader", new CostMeter(cluster.node("n1").pid()));
    meters.put("follower", new CostMeter(cluster.node("n2").pid()));
    try (KvApi kv = new KvApi(cluster)) {
      for (int round = 0; round < 3; round++) {
        Map<String, Cost> before = read();
        long start = System.nanoTime();
        keepAwake(kv);
        double nanos = (double) (System.nanoTime() - start);
        since(before)
            .forEach((server, cost) -> idlePerNano.merge(server, cost.times(1 / nanos), Cost::min));
      }
    }
  }

  /** Without any write, a node would slow its periodic work, which it doesn't during the loads. */
  private static void keepAwake(KvApi kv) throws Exception {
    for (int ms = 0; ms < IDLE_MS; ms += WAKE_MS) {
      assertThat(kv.send("PUT", "/v1/kv/awake", new byte[0]).status()).isIn(200, 201);
      Thread.sleep(WAKE_MS);
    }
  }

  @AfterAll
  void stop() throws IOException {
    try {
      for (CostMeter meter : meters.values()) {
        meter.close();
      }
    } finally {
      if (planted != null) {
        planted.close();
      }
    }
  }

  @Test
  @Order(1) // It writes the file that the other test reads.
  void noOperationCostsMoreThanRecorded() throws Exception {
    planted.disarm();
    Map<String, Cost> measured = new TreeMap<>();
    for (Load load : Load.values()) {
      measured.putAll(measure(load));
    }
    if (Boolean.getBoolean("costs.write")) {
      Files.write(RECORDED, measured.entrySet().stream().map(OperationCostIT::line).toList());
    }
    assertThat(excesses(measured))
        .as("if the new costs are justified, record them with -Dcosts.write=true")
        .isEmpty();
  }

  @Test
  void anExtraCopyOfAValueIsFound() throws Exception {
    planted.arm(Set.of(Plant.EXTRA_COPY));

    assertThat(excesses(measure(Load.PUT_LARGE)))
        .as("if the costs have fallen, record them with -Dcosts.write=true")
        .anyMatch(excess -> excess.startsWith("PUT_LARGE leader allocates"));
  }

  /** The cost of one operation, by load and server. */
  private Map<String, Cost> measure(Load load) throws Exception {
    try (KvApi kv = new KvApi(planted.cluster())) {
      return measure(load, kv);
    }
  }

  private Map<String, Cost> measure(Load load, KvApi kv) throws Exception {
    byte[] value = "v".repeat(load.valueBytes).getBytes(StandardCharsets.UTF_8);
    assertThat(kv.send("PUT", "/v1/kv/key", value).status()).isIn(200, 201);
    byte[] body = load.method.equals("PUT") ? value : new byte[0];
    Map<String, Cost> cheapest = new TreeMap<>();
    for (int round = 0; round < ROUNDS; round++) {
      planted.cluster().admin().makeLeaderOfAllGroups("n1");
      Map<String, Cost> before = read();
      long start = System.nanoTime();
      for (int i = 0; i < load.operations; i++) {
        assertThat(kv.send(load.method, "/v1/kv/key", body).status()).isEqualTo(200);
      }
      double nanos = (double) (System.nanoTime() - start);
      since(before)
          .forEach((server, cost) -> {
            Cost busy = cost.minus(idlePerNano.get(server).times(nanos));
            cheapest.merge(load + " " + server, busy.times(1.0 / load.operations), Cost::min);
          });
    }
    cheapest.entrySet().forEach(entry -> System.out.println("cost: " + line(entry)));
    return cheapest;
  }

  private Map<String, Cost> read() throws IOException {
    Map<String, Cost> costs = new LinkedHashMap<>();
    for (Map.Entry<String, CostMeter> meter : meters.entrySet()) {
      costs.put(meter.getKey(), meter.getValue().read());
    }
    return costs;
  }

  private Map<String, Cost> since(Map<String, Cost> before) throws IOException {
    Map<String, Cost> costs = read();
    costs.replaceAll((server, cost) -> cost.minus(before.get(server)));
    return costs;
  }

  private static String line(Map.Entry<String, Cost> entry) {
    Cost cost = entry.getValue();
    return String.format(
        Locale.ROOT, "%s %.0f bytes %.1f calls", entry.getKey(), cost.bytes(), cost.systemCalls());
  }

  private static List<String> excesses(Map<String, Cost> measured) throws IOException {
    Map<String, Cost> recorded = new TreeMap<>();
    for (String line : Files.readAllLines(RECORDED)) {
      String[] words = line.split(" ", -1);
      recorded.put(
          words[0] + " " + words[1],
          new Cost(Double.parseDouble(words[2]), Double.parseDouble(words[4])));
    }
    assertThat(recorded).containsKeys(measured.keySet().toArray(String[]::new));
    List<String> excesses = new ArrayList<>();
    measured.forEach((name, cost) -> {
      Cost above = cost.minus(recorded.get(name));
      Cost allowed = Load.valueOf(name.split(" ", -1)[0]).allowedAbove(recorded.get(name));
      if (above.bytes() > allowed.bytes()) {
        excesses.add(name + " allocates " + Math.round(above.bytes()) + " bytes more");
      }
      if (above.systemCalls() > allowed.systemCalls()) {
        excesses.add(name + " makes " + Math.round(above.systemCalls()) + " system calls more");
      }
    });
    return excesses;
  }
}
