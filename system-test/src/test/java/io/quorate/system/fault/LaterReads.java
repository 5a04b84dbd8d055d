package io.quorate.system.fault;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Reads the keys of a stretch again some stretches later, and then deletes them, so that the data
 * of a long run stays bounded. For one thread.
 */
final class LaterReads {
  private static final int KEPT = 3;

  private record Kept(String prefix, Map<String, String> rows) {}

  private final RegisterLoad.SignedInGateway endpoint;
  private final Deque<Kept> kept = new ArrayDeque<>();

  LaterReads(RegisterLoad.SignedInGateway endpoint) {
    this.endpoint = endpoint;
  }

  /** Remembers what there is under these keys now; returns what is missing of the oldest. */
  List<String> add(LoadKeys keys) throws IOException, InterruptedException {
    kept.add(new Kept(keys.prefix(), read(keys.prefix())));
    List<String> lost = new ArrayList<>();
    if (kept.size() > KEPT) {
      Kept oldest = kept.remove();
      lost.addAll(compare(oldest));
      if (lost.isEmpty()) {
        delete(oldest.prefix());
      }
    }
    return lost;
  }

  /** What is missing of all that is remembered. */
  List<String> readAll() throws InterruptedException {
    List<String> lost = new ArrayList<>();
    for (Kept one : kept) {
      lost.addAll(compare(one));
    }
    return lost;
  }

  private List<String> compare(Kept one) throws InterruptedException {
    Map<String, String> now = read(one.prefix());
    List<String> lost = new ArrayList<>();
    one.rows()
        .forEach((key, value) -> {
          if (!value.equals(now.get(key))) {
            lost.add(key + ": was " + value + ", later " + now.get(key));
          }
        });
    now.keySet().stream()
        .filter(key -> !one.rows().containsKey(key))
        .forEach(key -> lost.add(key + ": was absent, later " + now.get(key)));
    return lost;
  }

  private Map<String, String> read(String prefix) throws InterruptedException {
    return Await.value(
        "a scan of " + prefix,
        PATIENCE,
        () -> {
          try (KvApi kv = new KvApi(endpoint.gateway(), endpoint.session())) {
            return kv.scan(prefix);
          }
        });
  }

  private void delete(String prefix) throws InterruptedException {
    String encoded = Targets.percentEncode(prefix);
    Await.value(
        "the removal of " + prefix,
        PATIENCE,
        () -> {
          try (KvApi kv = new KvApi(endpoint.gateway(), endpoint.session())) {
            Response answer =
                kv.send("DELETE", "/v1/kv?prefix=" + encoded + "&confirm=" + encoded, new byte[0]);
            if (answer.status() != 200) {
              throw new IOException("answered " + answer);
            }
            return answer;
          }
        });
  }
}
