package io.quorate.storage.platform.finding;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** How often this node has found damage in its files since its start. Thread-safe. */
public final class DamageCounts {
  /** The kinds of files. */
  public enum FileKind {
    STORE,
    SNAPSHOT,
    LOG,
    WATERMARK,
    IDENTITY;

    /** The name in metrics and in the results of scrubs. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Map<FileKind, AtomicLong> counts = new ConcurrentHashMap<>();

  public void found(FileKind kind) {
    count(kind).incrementAndGet();
  }

  public long of(FileKind kind) {
    return count(kind).get();
  }

  private AtomicLong count(FileKind kind) {
    return counts.computeIfAbsent(kind, _ -> new AtomicLong());
  }
}
