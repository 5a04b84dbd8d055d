package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.Event;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Watches a prefix from the first revision, and resumes as etcd's clients do. Each event must have
 * a higher revision than everything before it, and its previous value must be the one that the
 * earlier events have left. So a lost or repeated event fails. For one thread.
 */
final class CheckedWatch {
  private final EtcdClient client;
  private final String prefix;
  private final Map<String, KeyValue> state = new TreeMap<>();
  private final Set<Long> revisions = new HashSet<>();
  private EtcdClient.@Nullable Messages<WatchResponse> stream;
  private long position;

  /**
   * @param prefix ends with a slash
   */
  CheckedWatch(EtcdClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /** Takes the responses that have arrived; false if the stream has ended. */
  boolean next() {
    if (stream == null) {
      stream = client.watches();
      stream.send(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(bytes(prefix))
                      .setRangeEnd(bytes(prefix.replaceFirst("/$", "0")))
                      .setStartRevision(position + 1)
                      .setPrevKv(true)));
    }
    try {
      stream.send(WatchRequest.newBuilder().setProgressRequest(EmptyRequest.getDefaultInstance()));
      for (var response = stream.poll(Duration.ofMillis(50));
          response.isPresent();
          response = stream.poll(Duration.ZERO)) {
        take(response.get());
      }
      return true;
    } catch (EtcdClient.Failure e) {
      assertThat(e).as("an error after which clients resume").hasMessageStartingWith("UNAVAILABLE");
      stream = null;
      return false;
    }
  }

  private void take(WatchResponse response) {
    assertThat(response.getCanceled()).as("%s", response).isFalse();
    for (Event event : response.getEventsList()) {
      String key = event.getKv().getKey().toStringUtf8();
      assertThat(event.getKv().getModRevision()).isGreaterThan(position);
      assertThat(event.getPrevKv())
          .isEqualTo(state.getOrDefault(key, KeyValue.getDefaultInstance()));
      position = event.getKv().getModRevision();
      revisions.add(position);
      state.compute(
          key, (same, before) -> event.getType() == Event.Type.PUT ? event.getKv() : null);
    }
    if (response.getEventsCount() == 0 && !response.getCreated()) {
      assertThat(response.getHeader().getRevision()).isGreaterThanOrEqualTo(position);
      position = response.getHeader().getRevision();
    }
  }

  /** The revision up to which the watch has seen everything. */
  long position() {
    return position;
  }

  /** The keys as the events have left them. */
  List<KeyValue> state() {
    return List.copyOf(state.values());
  }

  Set<Long> revisions() {
    return revisions;
  }
}
