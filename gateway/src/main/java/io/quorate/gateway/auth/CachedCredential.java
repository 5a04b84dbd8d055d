package io.quorate.gateway.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.access.Principal;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gateway's copy of the catalog's record of an API key, a session or a user. Its callers share
 * one read, and a failed read leaves the copy as it was. A subclass decides when to read again, and
 * how long to trust the copy. On its event loop only.
 *
 * @param <T> the record
 */
public abstract class CachedCredential<T> {
  private static final int MAX_CACHED = 10_000;

  /** The moment of a read from which its age counts. */
  public enum AgeFrom {
    START,
    END
  }

  private final AgeFrom ageFrom;
  private final LongSupplier nowMs;
  private final Supplier<CatalogView> views;
  private T value;
  private Future<?> reading = Future.succeededFuture();
  private long triedAtMs;
  private boolean hasFailed;
  private Optional<Principal> principal = Optional.empty();
  private @Nullable CatalogView principalsView;

  /**
   * Creates a copy.
   *
   * @param readAtMs the time of the read that returned the value, if one did
   */
  protected CachedCredential(
      T value, long readAtMs, AgeFrom ageFrom, LongSupplier nowMs, Supplier<CatalogView> views) {
    this.value = value;
    this.triedAtMs = readAtMs;
    this.ageFrom = ageFrom;
    this.nowMs = nowMs;
    this.views = views;
  }

  /** Creates a bounded cache, which evicts on the thread that uses it. */
  public static <K, V> Cache<K, V> newCache() {
    return Caffeine.newBuilder().maximumSize(MAX_CACHED).executor(Runnable::run).build();
  }

  /** Builds the principal of the record; empty if it has none in this catalog. */
  protected abstract Optional<Principal> principalIn(CatalogView view);

  /** The principal, with the current grants of its custom roles. */
  @SuppressWarnings("ReferenceEquality") // a view is the same object until it changes
  public final Optional<Principal> principal() {
    CatalogView view = views.get();
    if (view != principalsView) {
      principal = principalIn(view);
      principalsView = view;
    }
    return principal;
  }

  protected final T value() {
    return value;
  }

  protected final void update(T newValue) {
    value = newValue;
    principalsView = null;
  }

  /** Starts a read unless one is in flight, and returns the one in flight. */
  protected final Future<?> read(Supplier<Future<?>> start) {
    if (!isReading()) {
      tried(AgeFrom.START);
      reading =
          start
              .get()
              .andThen(read -> {
                tried(AgeFrom.END);
                hasFailed = read.failed();
              });
    }
    return reading;
  }

  protected final boolean isReading() {
    return !reading.isComplete();
  }

  private void tried(AgeFrom moment) {
    if (moment == ageFrom) {
      triedAtMs = nowMs.getAsLong();
    }
  }

  /** The age of the last read, even if that failed. A clock that goes back also ages it. */
  protected final long ageMs() {
    return Math.abs(nowMs.getAsLong() - triedAtMs);
  }

  /** Whether the last completed read has failed. */
  protected final boolean hasFailed() {
    return hasFailed;
  }
}
