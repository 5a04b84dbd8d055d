package io.quorate.spring;

import io.quorate.client.LiveMap;
import io.quorate.proto.error.QuorateException;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the valid states of a folder on its own daemon thread, until it is closed. Thread-safe.
 */
final class FolderWatch implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(FolderWatch.class);
  private static final long FIRST_RETRY_MS = 250;
  private static final long MAX_RETRY_MS = 10_000;
  private static final long CLOSE_TIMEOUT_MS = 5_000;

  private final ConfigFolder folder;
  private final Consumer<FolderState> consumer;
  private final Thread thread = new Thread(this::run, "quorate-config");
  private volatile boolean isClosed;
  private volatile @Nullable LiveMap map;
  private volatile @Nullable String problem;

  FolderWatch(ConfigFolder folder, Consumer<FolderState> consumer) {
    this.folder = folder;
    this.consumer = consumer;
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns why the folder's properties are not current. */
  Optional<String> problem() {
    return Optional.ofNullable(map)
        .flatMap(LiveMap::failure)
        .map(QuorateException::detail)
        .or(() -> Optional.ofNullable(problem));
  }

  private void run() {
    // An open map retries by itself, so this loop repeats only until it has opened one.
    for (long delayMs = 0;
        !isClosed;
        delayMs = Math.min(2 * delayMs + FIRST_RETRY_MS, MAX_RETRY_MS)) {
      try {
        Thread.sleep(delayMs);
        follow();
      } catch (InterruptedException e) {
        report("the watch was interrupted");
      } catch (QuorateException e) {
        report(e.detail());
      } catch (RuntimeException e) {
        report(e.toString());
      }
    }
  }

  private void follow() throws InterruptedException {
    try (LiveMap opened = folder.open()) {
      map = opened;
      Semaphore updates = new Semaphore(1);
      opened.addListener(update -> updates.release());
      while (!isClosed) {
        updates.acquire();
        updates.drainPermits();
        try {
          FolderState next = folder.read(opened);
          problem = null;
          consumer.accept(next);
        } catch (InvalidDocumentException e) {
          report(String.valueOf(e.getMessage()));
        }
      }
    } finally {
      map = null;
    }
  }

  private void report(String reason) {
    if (!isClosed && !reason.equals(problem)) {
      log.warn(
          "configuration is not current, keeping its properties prefix={} error={}",
          folder.prefix(),
          reason);
    }
    problem = reason;
  }

  /** Waits briefly for a running listener, whose beans are about to be destroyed. */
  @Override
  public void close() {
    isClosed = true;
    if (!thread.equals(Thread.currentThread())) {
      thread.interrupt();
      try {
        thread.join(CLOSE_TIMEOUT_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
