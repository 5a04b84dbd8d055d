package io.quorate.system.bench.age;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.quorate.system.bench.age.AgeLoad.expect;

import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.system.bench.age.AgeLoad.Work;
import io.quorate.system.harness.Await;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Kubernetes' pattern: objects are listed, and then created, updated and deleted by comparing their
 * revisions, under a watch. Each slice ends with a compaction.
 */
final class PodChurn implements AgeLoad.Slice {
  private static final String PREFIX = "/registry/pods/";
  private static final int LIVE = 200;

  private final AgedEtcd store;
  private final int replacements;
  private final AtomicInteger events = new AtomicInteger();
  private int oldest;

  private PodChurn(AgedEtcd store, int replacements) {
    this.store = store;
    this.replacements = replacements;
  }

  static AgeLoad load(AgedEtcd store, Scale scale) {
    PodChurn churn = new PodChurn(store, scale.of(25));
    store.create(AgeLoad.keys(PREFIX, 0, LIVE));
    store
        .connection()
        .watch(
            WatchCreateRequest.newBuilder()
                .setKey(copyFromUtf8(PREFIX))
                .setRangeEnd(AgedEtcd.end(PREFIX))
                .setPrevKv(true),
            response -> churn.events.addAndGet(response.getEventsCount()));
    return new AgeLoad("Kubernetes: a change", churn);
  }

  @Override
  public Work run() throws InterruptedException {
    RangeResponse pods = store.list(PREFIX, 500);
    expect("pods", pods.getKvsCount(), LIVE);
    for (int i = 0; i < replacements; i++, oldest++) {
      String added = AgeLoad.key(PREFIX, oldest + LIVE);
      long created = store.change(added, 0, AgedEtcd.put(added, 0));
      store.change(added, created, AgedEtcd.put(added, 0));
      String removed = AgeLoad.key(PREFIX, oldest);
      store.change(removed, pods.getKvs(i).getModRevision(), AgedEtcd.deletion(removed));
    }
    Await.until("one event for each change", events::get, count -> count == 3 * oldest);
    store.compact(store.list(PREFIX, 1).getHeader().getRevision());
    return new Work(3 * replacements, 3 * replacements);
  }
}
