package io.quorate.system.workload.watch;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.harness.Await;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.history.Action;
import io.quorate.system.workload.history.RecordedClient;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.history.Result;
import io.quorate.system.workload.watch.WatchClient.Manner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Watchers of a workload's keys: of all keys, of a prefix and of one key, with and without previous
 * values. Some are slow, some reconnect, and some stay away for longer than the history is kept.
 * They start before the workload, and they are complete when they have received a final write in
 * each group.
 */
public final class WatchLoad implements AutoCloseable {
  private static final int TIMEOUT_MS = 10_000;
  private static final int MARKING_CLIENT = 9_999;

  private final List<SignedInGateway> endpoints;
  private final LoadKeys keys;
  private final List<WatchRecorder> logs = new ArrayList<>();
  private final List<WatchClient> watchers = new ArrayList<>();
  private final ClientThreads clients = new ClientThreads("watchers");
  private volatile boolean inHurry;

  /** Starts them; returns when all have begun, so that nothing that is written later escapes. */
  public WatchLoad(List<SignedInGateway> endpoints, LoadKeys keys, long seed)
      throws InterruptedException {
    this.endpoints = endpoints;
    this.keys = keys;
    Random random = new Random(seed * 41);
    String hot = keys.register(keys.tags().get(0), 0);
    start(new WatchScope("all", "", true, false), Manner.STEADY, random);
    start(new WatchScope("all, restless", "", true, true), Manner.RESTLESS, random);
    start(new WatchScope("prefix", keys.run(), true, true), Manner.STEADY, random);
    start(new WatchScope("prefix, slow", keys.run(), true, true), Manner.SLOW, random);
    start(new WatchScope("one key", hot, false, true), Manner.STEADY, random);
    start(new WatchScope("one key, restless", hot, false, false), Manner.RESTLESS, random);
    start(new WatchScope("prefix, often away", keys.run(), true, false), Manner.AWAY, random);
    start(new WatchScope("one key, often away", hot, false, true), Manner.AWAY, random);
    try {
      awaitAll("has begun", WatchRecorder::hasBegun);
    } catch (InterruptedException | AssertionError e) {
      close();
      throw e;
    }
  }

  private void start(WatchScope scope, Manner manner, Random seeds) {
    WatchRecorder log = new WatchRecorder(scope);
    logs.add(log);
    Random random = new Random(seeds.nextLong());
    // The watcher of all keys reads only the load's keys, because no others are checked.
    String rereads = scope.keys().isEmpty() ? keys.run() : scope.keys();
    WatchClient watcher = new WatchClient(log, manner, rereads, endpoints, random);
    watchers.add(watcher);
    clients.start(TIMEOUT_MS, () -> watcher, client -> client.next(inHurry), WatchClient::close);
  }

  /** By group, the position of the first watcher, which watches all keys. */
  Map<String, Long> toldOfEverything() {
    return logs.get(0).revisions();
  }

  private interface Condition {
    boolean holds(WatchRecorder log);
  }

  private void awaitAll(String what, Condition condition) throws InterruptedException {
    Await.until(
        "each watcher " + what,
        PATIENCE,
        () ->
            logs.stream()
                .filter(log -> !condition.holds(log))
                .findFirst()
                .map(log -> log.scope() + " not, after " + log.size() + " events"));
  }

  /** Waits until each watcher has all events. No other client may still write these keys. */
  public List<WatchHistory> finish(Recorder recorder) throws InterruptedException {
    inHurry = true;
    Map<String, String> marks = new HashMap<>();
    SignedInGateway endpoint = endpoints.get(0);
    try (RecordedClient marker =
        new RecordedClient(
            MARKING_CLIENT, endpoint.gateway(), endpoint.session(), recorder, TIMEOUT_MS)) {
      for (String tag : keys.tags()) {
        String key = keys.register(tag, 0);
        marks.put(key, mark(marker, key));
      }
    }
    awaitAll("was told the last writes", log -> isAt(log, marks));
    return logs.stream().map(WatchRecorder::told).toList();
  }

  private static String mark(RecordedClient marker, String key) throws InterruptedException {
    String[] value = new String[1];
    Await.until(
        "the last write of " + key,
        () -> {
          value[0] = "last-" + System.nanoTime();
          return marker.perform(key, new Action.Put(value[0])).result();
        },
        Result.Written.class::isInstance);
    return value[0];
  }

  private static boolean isAt(WatchRecorder log, Map<String, String> marks) {
    return marks.entrySet().stream()
        .filter(mark -> log.scope().covers(mark.getKey()))
        .allMatch(mark -> log.isAt(mark.getKey(), mark.getValue()));
  }

  /** Ends their streams; fails when one of them met what it should not. */
  @Override
  public void close() {
    watchers.forEach(WatchClient::stop);
    clients.close();
  }
}
