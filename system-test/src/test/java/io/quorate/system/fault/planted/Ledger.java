package io.quorate.system.fault.planted;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.RecordedClient;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.history.Result;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One client that writes keys of all groups in sequence, and records the results. For one thread.
 */
final class Ledger implements AutoCloseable {
  private static final int TIMEOUT_MS = 15_000;

  private final DevCluster cluster;
  private final String run;
  private final Recorder recorder = new Recorder();
  private final RecordedClient client;
  private final List<String> tags;
  private int writes;

  Ledger(DevCluster cluster, String run) throws IOException {
    this.cluster = cluster;
    this.run = run + "/";
    this.client = new RecordedClient(0, cluster.url(), cluster.session(), recorder, TIMEOUT_MS);
    this.tags = LoadKeys.of(cluster, run, 1).tags();
  }

  Recorder recorder() {
    return recorder;
  }

  /** One key of each group. */
  List<String> keys(String name) {
    return tags.stream().map(tag -> run + "{" + tag + "}" + name).toList();
  }

  /** Writes once. */
  Result write(String key) {
    return client.perform(key, new Action.Put("value " + ++writes)).result();
  }

  /** Writes some keys of each group. */
  void write(String name, int count) {
    for (int i = 0; i < count; i++) {
      for (String key : keys(name + i)) {
        var _ = write(key);
      }
    }
  }

  /** Reads everything, by scan and key by key, and judges all that was done. */
  void judge(Findings findings) throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      findings.judgeFinalState(recorder.all(), kv.scan(run));
    }
    Map<String, Operation> byKey = new LinkedHashMap<>();
    recorder.all().forEach(operation -> byKey.put(operation.key(), operation));
    byKey.keySet().forEach(key -> client.perform(key, new Action.Read()));
    findings.judgeOrder(recorder.all());
  }

  @Override
  public void close() {
    client.close();
  }
}
