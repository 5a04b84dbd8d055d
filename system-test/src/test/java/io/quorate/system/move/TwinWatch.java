package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchEvent;
import io.quorate.client.WatchRequest;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The watches of a {@link Twin}. They are read up to a barrier, which is a write to every shard.
 * Changes are listed by key, because those of different groups can interleave.
 */
final class TwinWatch implements AutoCloseable {
  private static final WatchRequest ALL =
      WatchRequest.prefix(Twins.PREFIX.getBytes(UTF_8)).withPreviousValues();

  private final QuorateClient client;
  private Watch live;
  private String token = "";

  TwinWatch(QuorateClient client) {
    this.client = client;
  }

  /** Starts the live watch at the present. */
  void open() {
    close();
    live = client.kv().watch(ALL);
  }

  /** Connects again, and continues after the last event that was read. */
  void resume() {
    close();
    live = client.kv().watch(ALL.after(token));
  }

  /** The changes that the live watch has delivered since the last call. */
  String readLive(String barrier) {
    return read(live, barrier, true);
  }

  /** The changes after a position, or the code of the error. */
  String readAfter(String position, String barrier) {
    try (Watch watch = client.kv().watch(ALL.after(position))) {
      return read(watch, barrier, false);
    } catch (QuorateException e) {
      return e.code().code();
    }
  }

  private String read(Watch watch, String barrier, boolean isLive) {
    Map<String, List<String>> changes = new TreeMap<>();
    for (int left = Twins.SHARDS; left > 0; ) {
      WatchEvent event =
          watch
              .next(Duration.ofMinutes(1))
              .orElseThrow(() -> new AssertionError("no " + barrier + " after " + changes));
      token = isLive ? event.resumeToken() : token;
      for (WatchEvent.Change change : event.changes()) {
        changes
            .computeIfAbsent(new String(change.key(), UTF_8), first -> new ArrayList<>())
            .add(text(change.previous()) + ">" + text(change.put()));
        left -= change.isPut() && change.put().valueText().equals(barrier) ? 1 : 0;
      }
    }
    return changes.toString();
  }

  private static String text(KeyValue record) {
    return record == null ? "-" : record.valueText() + "#" + record.version();
  }

  @Override
  public void close() {
    if (live != null) {
      live.close();
    }
  }
}
