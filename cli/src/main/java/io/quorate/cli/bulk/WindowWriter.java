package io.quorate.cli.bulk;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the windows of an import one after the other, with a bounded number of requests in flight
 * (backpressure). A window begins only when the previous one is acknowledged and in the checkpoint,
 * so the lines of one key apply in file order, also across an interruption.
 *
 * <p>The reading thread submits windows, one thread goes through their rounds, and a few send. Any
 * thread may call {@link #stop}.
 */
final class WindowWriter implements AutoCloseable {
  /** Sends a request, and blocks until each record is acknowledged or rejected. */
  interface Sender {
    void send(ImportRequest request, String idempotencyKey, BatchSender.Rejections rejections)
        throws InterruptedException;
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  /** A window that is being written. */
  private record Submitted(
      int records, InputPosition end, AtomicInteger settled, AtomicInteger rejected) {}

  private final Sender sender;
  private final ImportCheckpoint checkpoint;
  private final Progress progress;
  private final boolean keepGoing;
  private final int connections;
  private final ExecutorService threads;
  private final Semaphore idle = new Semaphore(1);
  private final Semaphore slots;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
  private final AtomicLong imported = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();

  /**
   * Prepares the threads, which {@link #close} ends.
   *
   * @param progress receives each rejected line, with {@code keepGoing}
   * @param keepGoing whether to continue after a rejected line
   */
  WindowWriter(
      Sender sender,
      ImportCheckpoint checkpoint,
      Progress progress,
      boolean keepGoing,
      int connections) {
    this.sender = sender;
    this.checkpoint = checkpoint;
    this.progress = progress;
    this.keepGoing = keepGoing;
    this.connections = connections;
    this.threads = Executors.newFixedThreadPool(connections + 1);
    this.slots = new Semaphore(connections);
  }

  /**
   * Waits for the previous window, and starts writing this one.
   *
   * @param end the position after its last line, with the number of its malformed lines
   * @param isLast whether no window follows, so that its checkpoint need not be saved
   */
  void submit(ImportWindow window, InputPosition end, boolean isLast) throws InterruptedException {
    List<List<ImportRequest>> rounds = window.rounds();
    Submitted submitted =
        new Submitted(window.size(), end, new AtomicInteger(), new AtomicInteger());
    idle.acquire();
    start(() -> write(rounds, submitted, isLast), idle);
  }

  /** Waits until nothing is in flight, and throws the first failure if there was one. */
  void finish() throws InterruptedException {
    idle.acquire();
    idle.release();
    RuntimeException failed = failure.get();
    if (failed != null) {
      throw failed;
    }
  }

  private void write(List<List<ImportRequest>> rounds, Submitted window, boolean isLast)
      throws InterruptedException {
    for (int round = 0; round < rounds.size() && !isStopping(); round++) {
      boolean isFirst = round == 0;
      for (ImportRequest request : rounds.get(round)) {
        slots.acquire();
        start(() -> send(request, isFirst, window), slots);
      }
      slots.acquire(connections);
      slots.release(connections);
    }
    // Without --keep-going, the next run resumes with the window of the rejected line.
    int refused = window.rejected().get();
    if (window.settled().get() == window.records() && (refused == 0 || keepGoing)) {
      checkpoint.advance(window.end().withRejected(window.end().rejected() + refused));
      if (!isLast) {
        checkpoint.keep();
      }
    }
  }

  /**
   * Sends a request. Only the first round may be skipped or deduplicated after an interruption: a
   * later record of a key must be written again whenever an earlier one is.
   */
  private void send(ImportRequest request, boolean isFirstRound, Submitted window)
      throws InterruptedException {
    String name = request.name(window.end());
    AtomicInteger refused = new AtomicInteger();
    if (!isFirstRound || !checkpoint.isWritten(name)) {
      sender.send(
          request,
          isFirstRound ? checkpoint.idempotencyKey(name) : UUID.randomUUID().toString(),
          (line, why) -> {
            refused.incrementAndGet();
            reject(line, why);
          });
    }
    if (isFirstRound && refused.get() == 0) {
      checkpoint.written(name);
    }
    imported.addAndGet(request.records().size() - refused.get());
    window.rejected().addAndGet(refused.get());
    int settled = window.settled().addAndGet(request.records().size());
    checkpoint.show(window.end(), (double) settled / window.records());
  }

  /** Runs a task in the background unless the import is stopping, and then releases its permit. */
  private void start(Task task, Semaphore permit) {
    if (isStopping()) {
      permit.release();
      return;
    }
    threads.execute(() -> {
      try {
        task.run();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        fail(new CliException(ExitCode.INTERRUPTED, "interrupted"));
      } catch (RuntimeException e) {
        fail(e);
      } catch (Error e) {
        // Such as OutOfMemoryError: otherwise the records would be lost silently.
        fail(new IllegalStateException("a request was not sent: " + e, e));
      } finally {
        permit.release();
      }
    });
  }

  /** Reports a rejected line, which stops the import unless it is to keep going. */
  void reject(long line, String why) {
    rejected.incrementAndGet();
    if (keepGoing) {
      progress.reject(line, why);
    } else {
      fail(CliException.error("line " + line + ": " + why));
    }
  }

  /** Stops the import. Only the first failure is reported; later ones follow from it. */
  private void fail(RuntimeException cause) {
    failure.compareAndSet(null, cause);
    stop();
  }

  /** Sends no further request. Those in flight continue. */
  void stop() {
    stopping.set(true);
  }

  boolean isStopping() {
    return stopping.get();
  }

  long imported() {
    return imported.get();
  }

  long rejected() {
    return rejected.get();
  }

  /** Stops, and waits for the requests in flight, each of which has its own deadline. */
  @Override
  public void close() {
    stop();
    idle.acquireUninterruptibly();
    threads.shutdown();
  }
}
