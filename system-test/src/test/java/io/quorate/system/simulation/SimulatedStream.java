package io.quorate.system.simulation;

import static io.quorate.system.simulation.World.MS;

import io.quorate.gateway.watch.WatchPage;
import io.quorate.gateway.watch.WatchSink;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A watcher's connection to a gateway, which delivers events in order, with a delay and a small
 * buffer. The gateway notices a disconnect late, and the events in flight are lost.
 */
final class SimulatedStream implements WatchSink {
  private static final int MOST_UNREAD = 3;

  /** The client's end of the stream. */
  interface Reader {
    void begun(Positions at);

    void told(RevisionChanges transaction);

    void progress(Positions at);

    void ended(QuorateException why, Positions at);
  }

  private final World world;
  private final Actor gateway;
  private final Actor client;
  private final Reader reader;
  private final List<Runnable> drained = new ArrayList<>();
  private @Nullable Runnable whenGone;
  private boolean isClosed;
  private boolean isSlow;
  private int unread;
  private long lastNanos;

  SimulatedStream(World world, Actor gateway, Actor client, Reader reader) {
    this.world = world;
    this.gateway = gateway;
    this.client = client;
    this.reader = reader;
  }

  @Override
  public void begin(Positions at, Runnable gone) {
    whenGone = gone;
    if (isClosed) {
      gone.run();
      return;
    }
    bring("watch begins", () -> reader.begun(at));
  }

  @Override
  public void changes(WatchPage page) {
    for (RevisionChanges transaction : page.transactions()) {
      bring("change", () -> reader.told(transaction));
    }
  }

  @Override
  public void progress(Positions at) {
    bring("progress", () -> reader.progress(at));
  }

  @Override
  public void end(QuorateException why, Positions at) {
    bring("watch ends", () -> reader.ended(why, at));
  }

  private void bring(String what, Runnable task) {
    if (isClosed) {
      return;
    }
    unread++;
    // One after the other, whatever their delays.
    lastNanos = Math.max(lastNanos + 1, world.nowNanos() + world.between(MS / 10, 5 * MS));
    client.after(
        lastNanos - world.nowNanos(),
        what,
        () -> {
          unread--;
          if (!isClosed) {
            task.run();
          }
          drain();
        });
  }

  /** The client reads, or lets what comes lie for a while. */
  void slow(boolean slow) {
    isSlow = slow;
    drain();
  }

  private void drain() {
    if (!isFull() && !drained.isEmpty()) {
      List<Runnable> tasks = List.copyOf(drained);
      drained.clear();
      tasks.forEach(task -> gateway.soon("drained", task));
    }
  }

  /** Disconnects the client. The gateway notices that later. */
  void close() {
    isClosed = true;
    gateway.after(
        world.between(0, 300 * MS),
        "client gone",
        () -> {
          Runnable gone = whenGone;
          if (gone != null) {
            gone.run();
          }
        });
  }

  boolean isClosed() {
    return isClosed;
  }

  @Override
  public void cut() {
    isClosed = true;
  }

  @Override
  public boolean isFull() {
    return isSlow || unread > MOST_UNREAD;
  }

  @Override
  public void whenDrained(Runnable task) {
    drained.add(task);
    // As with a connection: what has drained by now says so.
    drain();
  }
}
