package io.quorate.system.fault.planted;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.checker.ScanValidity;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.RecordedClient;
import io.quorate.system.workload.history.Recorder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** Scans in small pages, while all of their keys, of one group, are written again and again. */
final class PagedScans implements Scenario {
  private static final int KEYS = 20;
  private static final int PAGE = 5;
  private static final int SCANS = 30;
  private static final int WRITERS = 4;
  private static final int TIMEOUT_MS = 15_000;

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    cluster.awaitServing();
    Recorder recorder = new Recorder();
    List<Map<String, ScanValidity.Row>> scans = new ArrayList<>();
    AtomicBoolean isDone = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    planted.arm(bugs);
    List<Future<?>> writers = new ArrayList<>();
    for (int id = 0; id < WRITERS; id++) {
      int client = id;
      Random choice = new Random(random.nextLong());
      writers.add(threads.submit(() -> write(cluster, run, client, choice, recorder, isDone)));
    }
    try (KvApi kv = new KvApi(cluster)) {
      recorder.awaitMore(KEYS * 5);
      for (int i = 0; i < SCANS; i++) {
        scans.add(scan(kv, run + "/"));
      }
    } finally {
      isDone.set(true);
      for (Future<?> writer : writers) {
        var _ = writer.get();
      }
      threads.shutdown();
    }
    planted.disarm();
    Findings findings = new Findings();
    List<Operation> history = recorder.all();
    ScanValidity validity = new ScanValidity(history);
    for (Map<String, ScanValidity.Row> scan : scans) {
      validity.violations(scan).forEach(text -> findings.add(Detector.SCANS, text));
    }
    findings.judgeOrder(history);
    ReplicaComparison.judge(cluster, findings);
    return findings;
  }

  /** The tag in braces keeps all keys in one group. */
  private static void write(
      DevCluster cluster,
      String run,
      int client,
      Random choice,
      Recorder recorder,
      AtomicBoolean isDone) {
    try (RecordedClient http =
        new RecordedClient(client, cluster.url(), cluster.session(), recorder, TIMEOUT_MS)) {
      for (int i = 0; !isDone.get(); i++) {
        String key = run + "/{one}" + String.format(Locale.ROOT, "%02d", choice.nextInt(KEYS));
        var _ = http.perform(key, new Action.Put(client + "-" + i));
      }
    }
  }

  private static Map<String, ScanValidity.Row> scan(KvApi kv, String prefix) throws IOException {
    Map<String, ScanValidity.Row> rows = new LinkedHashMap<>();
    String target = "/v1/kv?prefix=" + Targets.percentEncode(prefix) + "&limit=" + PAGE;
    for (JsonNode item : kv.items(target)) {
      rows.put(
          item.required("key").textValue(),
          new ScanValidity.Row(
              item.required("value").textValue(), item.required("mod_revision").asLong()));
    }
    return rows;
  }
}
