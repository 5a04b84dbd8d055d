package io.quorate.storage.data.raft.jraft;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy on loopback that delays each direction and limits its bandwidth. It ends with its
 * Vert.x instance.
 */
final class SlowProxy {
  private final Vertx vertx;
  private final NetClient client;
  private final long delayNanos;
  private final SocketAddress address;
  private final Set<NetSocket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicLong responseBytes = new AtomicLong();
  private volatile long bytesPerSecond = Long.MAX_VALUE;
  private volatile long responseLimit = Long.MAX_VALUE;

  SlowProxy(Vertx vertx, SocketAddress target, long delayMs) {
    this.vertx = vertx;
    this.client = vertx.createNetClient();
    this.delayNanos = delayMs * 1_000_000;
    int port =
        vertx
            .createNetServer()
            .connectHandler(socket -> accept(socket, target))
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join()
            .actualPort();
    this.address = SocketAddress.inetSocketAddress(port, "127.0.0.1");
  }

  SocketAddress address() {
    return address;
  }

  /** The bytes that were delivered from the target. */
  long responseBytes() {
    return responseBytes.get();
  }

  void limitBandwidth(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Closes every connection once the target has delivered so much in total. */
  void failAfter(long bytes) {
    responseLimit = bytes;
  }

  /** Closes the current connections. */
  void cut() {
    sockets.forEach(NetSocket::close);
  }

  private void accept(NetSocket caller, SocketAddress target) {
    caller.pause();
    client
        .connect(target)
        .onFailure(refused -> caller.close())
        .onSuccess(callee -> {
          new Direction(callee, false).readFrom(caller);
          new Direction(caller, true).readFrom(callee);
        });
  }

  private final class Direction {
    private final NetSocket to;
    private final boolean isResponse;
    private final Deque<Buffer> inFlight = new ArrayDeque<>();
    private long busyUntilNanos = System.nanoTime();

    Direction(NetSocket to, boolean isResponse) {
      this.to = to;
      this.isResponse = isResponse;
    }

    void readFrom(NetSocket from) {
      sockets.add(from);
      from.closeHandler(closed -> {
        sockets.remove(from);
        to.close();
      });
      from.exceptionHandler(reset -> to.close());
      from.handler(this::send).resume();
    }

    private void send(Buffer bytes) {
      long now = System.nanoTime();
      busyUntilNanos =
          Math.max(busyUntilNanos, now) + bytes.length() * 1_000_000_000L / bytesPerSecond;
      inFlight.add(bytes);
      vertx.setTimer(
          (busyUntilNanos + delayNanos - now) / 1_000_000, id -> deliver(inFlight.remove()));
    }

    private void deliver(Buffer bytes) {
      if (responseBytes.get() >= responseLimit) {
        cut();
        return;
      }
      responseBytes.addAndGet(isResponse ? bytes.length() : 0);
      to.write(bytes);
    }
  }
}
