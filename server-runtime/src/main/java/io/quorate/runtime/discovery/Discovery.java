package io.quorate.runtime.discovery;

import io.quorate.proto.config.HostPort;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last answers of a server's {@link NodeSource}s. It makes lookups only on demand, so a server
 * that has contact with its cluster puts no load on DNS or Consul. Thread-safe, and never blocks.
 */
public final class Discovery {
  private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
  private static final long LOOKUP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Context context;
  private final List<CachedSource> sources;

  public Discovery(Context context, List<NodeSource> sources) {
    this.context = context;
    this.sources = sources.stream().map(CachedSource::new).toList();
  }

  /** Returns the addresses that are known now, and begins lookups for later calls. */
  public List<HostPort> addresses() {
    context.runOnContext(_ -> sources.forEach(CachedSource::refresh));
    return sources.stream().flatMap(source -> source.last.addresses().stream()).distinct().toList();
  }

  /** Returns answers that are at most a second old. The future never fails. */
  public Future<List<SourceAnswer>> lookUp() {
    Promise<List<SourceAnswer>> answers = Promise.promise();
    context.runOnContext(_ -> {
      sources.forEach(CachedSource::refresh);
      Future.all(sources.stream().map(source -> source.lookup).toList())
          .map(all -> all.<SourceAnswer>list())
          .onComplete(answers);
    });
    return answers.future();
  }

  /** Has at most one lookup in flight. Changed on the event loop only. */
  private final class CachedSource {
    private volatile SourceAnswer last;
    private Future<SourceAnswer> lookup = Future.succeededFuture();
    private long lookedUpNanos = System.nanoTime() - LOOKUP_INTERVAL_NANOS;
    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    CachedSource(NodeSource source) {
      this.last = SourceAnswer.initial(source);
    }

    void refresh() {
      long now = System.nanoTime();
      if (lookup.isComplete() && now - lookedUpNanos >= LOOKUP_INTERVAL_NANOS) {
        lookedUpNanos = now;
        lookup = last.next(context.owner()).onSuccess(this::update);
      }
    }

    private void update(SourceAnswer answer) {
      Optional<String> problem = answer.problem();
      if (problem.isEmpty()) {
        if (!answer.equals(last)) {
          LOG.info("discovery: {} has {}", answer.source(), answer.addresses());
        }
      } else if (answer.failure().isPresent() != last.failure().isPresent()
          || lookedUpNanos - warnedNanos >= WARNING_INTERVAL_NANOS) {
        warnedNanos = lookedUpNanos;
        LOG.warn("discovery: {}", problem.get());
      }
      last = answer;
    }
  }
}
