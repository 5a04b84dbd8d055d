package io.quorate.storage.data.raft.jraft;

import com.google.protobuf.Message;
import io.quorate.storage.data.raft.transport.ReplyHandler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A network between engines in one process, which drops, delays, repeats and reorders their
 * messages. One thread delivers them, as an event loop would. Thread-safe; it never waits for an
 * engine under its lock.
 */
final class HostileNetwork implements AutoCloseable {
  private static final int MAX_FAILURE_DELAY_MS = 300;
  private static final int DEADLINE_CHECK_MS = 100;

  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
  private final Random random;
  private final Consumer<String> violations;
  private final Map<String, RequestProcessors> nodes = new HashMap<>();
  private final Map<Route, HostileStream> streams = new HashMap<>();
  private final Map<Route, Blockage> blockages = new HashMap<>();
  private final List<Runnable> held = new ArrayList<>();
  private Quality quality = Quality.SOUND;
  private Tap tap = Tap.NONE;

  /** One direction between two nodes. */
  record Route(String from, String to) {
    Route back() {
      return new Route(to, from);
    }
  }

  /** What happens to each message on a route that is not blocked. */
  record Quality(int lossPercent, int repeatPercent, int delayPercent, int maxDelayMs) {
    static final Quality SOUND = new Quality(0, 0, 0, 1);
  }

  enum Blockage {
    /** The nodes know that they have no connection. */
    CLOSED,
    /** Messages vanish. */
    SILENT,
    /** Messages arrive in any order when the network heals. */
    HELD
  }

  /**
   * Sees a request before it is routed, under JRaft's locks. It may change the network, or fail the
   * call.
   */
  interface Tap {
    Tap NONE = (route, request) -> {};

    void sending(Route route, Message request) throws IOException;
  }

  HostileNetwork(Random random, Consumer<String> violations) {
    this.random = random;
    this.violations = violations;
    var _ =
        loop.scheduleWithFixedDelay(
            this::expireCalls, DEADLINE_CHECK_MS, DEADLINE_CHECK_MS, TimeUnit.MILLISECONDS);
  }

  synchronized PeerNetwork join(String nodeId, RequestProcessors processors) {
    nodes.put(nodeId, processors);
    updateStreams();
    return new Port(nodeId);
  }

  /**
   * @param isNoticed whether the other nodes learn at once that the process is gone
   */
  synchronized void leave(String nodeId, boolean isNoticed) {
    if (nodes.remove(nodeId) != null && isNoticed) {
      nodes.values().forEach(other -> other.gone(nodeId));
    }
    updateStreams();
  }

  synchronized RequestProcessors processors(String nodeId) {
    return nodes.get(nodeId);
  }

  synchronized void setQuality(Quality next) {
    quality = next;
  }

  synchronized void tap(Tap next) {
    tap = next;
  }

  synchronized void block(Route route, Blockage blockage) {
    blockages.put(route, blockage);
    updateStreams();
  }

  synchronized void unblock(Route route) {
    blockages.remove(route);
    updateStreams();
  }

  synchronized boolean isOpen(Route route) {
    return streams.containsKey(route);
  }

  /** Ends all blockages and the tap. The quality stays. */
  synchronized void heal() {
    tap = Tap.NONE;
    blockages.clear();
    updateStreams();
    Collections.shuffle(held, random);
    held.forEach(delivery -> later(0, delivery));
    held.clear();
  }

  private void updateStreams() {
    for (Route route : List.copyOf(streams.keySet())) {
      if (!canConnect(route)) {
        later(0, streams.remove(route)::end);
      }
    }
    for (String from : nodes.keySet()) {
      for (String to : nodes.keySet()) {
        Route route = new Route(from, to);
        if (!from.equals(to) && canConnect(route) && !streams.containsKey(route)) {
          RequestProcessors caller = nodes.get(from);
          streams.put(route, new HostileStream(this, route, nodes.get(to)));
          later(0, () -> caller.connected(to));
        }
      }
    }
  }

  private boolean canConnect(Route route) {
    return nodes.containsKey(route.from())
        && nodes.containsKey(route.to())
        && blockages.get(route) != Blockage.CLOSED
        && blockages.get(route.back()) != Blockage.CLOSED;
  }

  /** Closes a stream, and opens a new one. */
  synchronized void reset(Route route, HostileStream stream) {
    if (streams.remove(route, stream)) {
      later(0, stream::end);
      updateStreams();
    }
  }

  /**
   * Decides the fate of a message.
   *
   * @param lost runs within the timeout if the message is dropped, so that no test waits for long
   */
  synchronized void send(Route route, Runnable delivery, Runnable lost, long timeoutMs) {
    Blockage blockage = blockages.get(route);
    if (blockage == Blockage.HELD) {
      held.add(delivery);
    } else if (blockage != null || happens(quality.lossPercent())) {
      later(Math.min(timeoutMs, random.nextInt(MAX_FAILURE_DELAY_MS)), lost);
    } else {
      later(happens(quality.delayPercent()) ? random.nextInt(quality.maxDelayMs()) : 0, delivery);
      if (happens(quality.repeatPercent())) {
        later(random.nextInt(4 * quality.maxDelayMs()), delivery);
      }
    }
  }

  private boolean happens(int percent) {
    return random.nextInt(100) < percent;
  }

  private void later(long delayMs, Runnable task) {
    if (loop.isShutdown()) {
      return;
    }
    Runnable checked =
        () -> {
          try {
            task.run();
          } catch (RuntimeException | AssertionError e) {
            violations.accept("an engine threw on the network's thread: " + e);
          }
        };
    var _ = loop.schedule(checked, delayMs, TimeUnit.MILLISECONDS);
  }

  private synchronized void expireCalls() {
    streams.values().forEach(stream -> later(0, stream::expireCalls));
  }

  @Override
  public synchronized void close() {
    loop.shutdown();
  }

  private final class Port implements PeerNetwork {
    private final String self;

    Port(String self) {
      this.self = self;
    }

    @Override
    public boolean isConnected(String nodeId) {
      return isOpen(new Route(self, nodeId));
    }

    @Override
    public void connect(String nodeId) {
      // Every stream that can be open is open.
    }

    @Override
    public void call(
        String nodeId,
        RaftMessage type,
        Message request,
        boolean urgent,
        ReplyHandler handler,
        long timeoutMs)
        throws IOException {
      Route route = new Route(self, nodeId);
      synchronized (HostileNetwork.this) {
        tap.sending(route, request);
        HostileStream stream = streams.get(route);
        if (stream == null) {
          throw new IOException("no stream to node " + nodeId);
        }
        stream.call(type, request, handler, timeoutMs);
      }
    }

    @Override
    public void close() {
      leave(self, false);
    }
  }
}
