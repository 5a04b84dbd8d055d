package io.quorate.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** A scan for one subscriber, with backpressure: a page is fetched only on demand. */
final class ScanFeed implements Emitter.Source {
  private final AsyncKv kv;
  private final Emitter<KeyValue> emitter;

  /** Updated by each page fetch; only one is in flight at a time. */
  private volatile ScanPosition position;

  private final StepInFlight fetching = new StepInFlight();

  private ScanFeed(AsyncKv kv, ScanRequest request, Flow.Subscriber<? super KeyValue> subscriber) {
    this.kv = kv;
    this.position = ScanPosition.start(request);
    this.emitter = new Emitter<>(subscriber, this);
  }

  static void start(AsyncKv kv, ScanRequest request, Flow.Subscriber<? super KeyValue> subscriber) {
    new ScanFeed(kv, request, subscriber).emitter.start();
  }

  @Override
  public void pull() {
    ScanPosition at = position;
    CompletableFuture<Page> page = kv.page(at.request(), at.rows(), at.pageToken());
    fetching.set(page);
    var _ =
        page.whenComplete((fetched, error) -> {
          if (error != null) {
            emitter.end(AsyncChain.unwrapped(error));
          } else {
            take(fetched);
          }
        });
  }

  private void take(Page page) {
    position = position.after(page);
    if (position.over()) {
      emitter.addLast(page.items());
    } else {
      emitter.add(page.items());
    }
  }

  @Override
  public void cancel() {
    fetching.cancel();
  }
}
