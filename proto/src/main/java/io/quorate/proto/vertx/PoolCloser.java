package io.quorate.proto.vertx;

import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.impl.CleanableHttpClient;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.http.HttpClientInternal;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes an HTTP client in place of Vert.x. If the call that began a connection has timed out while
 * that connection is still opening, Vert.x 5.0 throws when it closes its pool. Neither the client
 * nor Vert.x then ever finishes closing. Thread-safe.
 */
public final class PoolCloser implements Closeable {
  private static final Logger log = LoggerFactory.getLogger(PoolCloser.class);

  private final HttpClientInternal pool;
  private final CloseFuture owner;

  private PoolCloser(HttpClientInternal pool, CloseFuture owner) {
    this.pool = pool;
    this.owner = owner;
  }

  /** Takes over a client that the current thread has just created. */
  public static PoolCloser of(HttpClient client) {
    HttpClientInternal pool = ((CleanableHttpClient) client).delegate;
    ContextInternal context = pool.vertx().getContext();
    CloseFuture owner = context == null ? pool.vertx().closeFuture() : context.closeFuture();
    PoolCloser closer = new PoolCloser(pool, owner);
    owner.remove(pool);
    owner.add(closer);
    return closer;
  }

  @Override
  public void close(Completable<Void> completion) {
    shutdown(0, TimeUnit.SECONDS).onComplete(completion);
  }

  public Future<Void> shutdown(long timeout, TimeUnit unit) {
    return pool.netClient().shutdown(timeout, unit).andThen(closed -> closePool());
  }

  private void closePool() {
    owner.remove(this);
    try {
      var unused = pool.close();
    } catch (NullPointerException e) {
      log.debug("closed a pool whose connection was still opening", e);
    }
  }
}
