package io.quorate.system.acceptance.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Sends a request to each web server every 10 ms, and records when each has failed. */
final class WebLoad implements AutoCloseable {
  /** A failed request, extended to the previous one if that has failed too. */
  private record Outage(int port, long fromNanos, long untilNanos) {}

  final AtomicLong requests = new AtomicLong();
  private final Queue<Outage> outages = new ConcurrentLinkedQueue<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> loops = new ArrayList<>();
  private volatile boolean isClosed;

  WebLoad(List<Integer> ports) {
    ports.forEach(port -> loops.add(threads.submit(() -> send(port))));
  }

  /** The body of a response with the status 200; empty after any failure. */
  static Optional<String> get(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      return Optional.of(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .filter(response -> response.startsWith("HTTP/1.1 200"))
          .map(response -> response.split("\r\n\r\n", 2)[1]);
    } catch (IOException refusedOrReset) {
      return Optional.empty();
    }
  }

  private Void send(int port) throws InterruptedException {
    Long failedSince = null;
    while (!isClosed) {
      long startNanos = System.nanoTime();
      if (get(port).isPresent()) {
        failedSince = null;
      } else {
        outages.add(
            new Outage(port, failedSince == null ? startNanos : failedSince, System.nanoTime()));
        failedSince = startNanos;
      }
      requests.incrementAndGet();
      Thread.sleep(10);
    }
    return null;
  }

  int failures() {
    return outages.size();
  }

  /** The most servers that have failed at one time. */
  long mostFailing() {
    List<Outage> all = List.copyOf(outages);
    return all.stream()
        .mapToLong(one ->
            all.stream()
                .filter(
                    other -> other.fromNanos <= one.fromNanos && one.fromNanos <= other.untilNanos)
                .map(Outage::port)
                .distinct()
                .count())
        .max()
        .orElse(0);
  }

  @Override
  public void close() {
    isClosed = true;
    threads.shutdown();
    loops.forEach(loop -> assertThat(loop).succeedsWithin(Duration.ofMinutes(1)));
  }
}
