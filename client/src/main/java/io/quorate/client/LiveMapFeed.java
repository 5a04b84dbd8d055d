package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Fills a live map from a scan and an atomic watch. Changes go into a draft, which is published
 * whenever the gateway reports that the watch is current. The caller's thread loads the first
 * state, and the map's thread then takes over.
 */
final class LiveMapFeed {
  private static final int MAX_FIRST_SCANS = 3;
  private static final RetryPolicy RECONNECTS =
      new RetryPolicy(Integer.MAX_VALUE, Duration.ofMillis(50), Duration.ofSeconds(5));

  /** Each of these attempts can read as much as the map may hold. */
  private static final RetryPolicy WHILE_TOO_LARGE =
      new RetryPolicy(Integer.MAX_VALUE, Duration.ofMillis(250), Duration.ofMinutes(1));

  private final Transport transport;
  private final byte[] prefix;
  private final LiveMapOptions options;
  private final LiveMap map;
  private LiveMapDraft draft;
  private String position = "";

  /** Identifies the data that the position belongs to; null if a new watch needs a new scan. */
  private @Nullable String dataId;

  private @Nullable WatchConnection connection;
  private URI gateway;
  private int unavailableReports;
  private boolean isResuming;
  private int failures;

  LiveMapFeed(Transport transport, String prefix, LiveMapOptions options, LiveMap map) {
    this.transport = transport;
    this.prefix = prefix.getBytes(UTF_8);
    this.options = options;
    this.map = map;
    this.gateway = transport.server();
    this.draft = new LiveMapDraft(this.prefix.length, options);
  }

  /** Publishes the first state, or throws. */
  void load() {
    for (int scans = 1; ; scans++) {
      try {
        var _ = connect();
        awaitFirstState();
        return;
      } catch (RuntimeException e) {
        disconnect();
        if (scans == MAX_FIRST_SCANS
            || !(e instanceof QuorateException error && isPositionLost(error))) {
          throw e;
        }
        dataId = null;
      }
    }
  }

  private void awaitFirstState() {
    long deadlineNanos = System.nanoTime() + transport.timeout().toNanos();
    while (deadlineNanos - System.nanoTime() > 0) {
      Optional<EventReader.Event> event = connect().next(deadlineNanos - System.nanoTime());
      if (event.isPresent() && apply(event.get())) {
        return;
      }
    }
    throw map.failure().orElseGet(LiveMapFeed::silence).thrownHere();
  }

  /** Publishes later states until the map is closed. */
  void follow() {
    while (!map.isClosed()) {
      try {
        var _ =
            apply(connect().next(WatchFeed.IDLE_TIMEOUT_NANOS).orElseThrow(LiveMapFeed::silence));
      } catch (QuorateException e) {
        recover(e);
      } catch (Throwable e) {
        recover(ErrorCode.INTERNAL.error("the live map failed in the client: " + e, e));
      }
    }
  }

  private WatchConnection connect() {
    if (connection == null) {
      isResuming = dataId != null;
      if (!isResuming) {
        scan();
      }
      try {
        connection =
            WatchConnection.open(
                transport, WatchRequest.prefix(prefix).withAtomic().target(position));
        gateway = transport.server();
        unavailableReports = 0;
      } catch (QuorateException e) {
        // The scan has accepted the same keys.
        throw e.code() == ErrorCode.INVALID_ARGUMENT
            ? e.code()
                .error(
                    "the gateway rejects atomic watches; upgrade it if it runs 0.5.0 or earlier: "
                        + e.detail(),
                    e)
            : e;
      }
    }
    return connection;
  }

  private void scan() {
    draft = new LiveMapDraft(prefix.length, options);
    Scan scan = new Kv(transport).scan(ScanRequest.prefix(prefix));
    while (scan.hasNext()) {
      KeyValue record = scan.next();
      draft.set(record.key(), record);
      draft.requireWithinBounds();
    }
    position = scan.position();
  }

  /** Returns whether the event has made the map current. */
  private boolean apply(EventReader.Event event) {
    position = event.id();
    switch (event.name()) {
      case "change" -> {
        KvResponses.change(event)
            .changes()
            .forEach(change -> draft.set(change.key(), change.put()));
        draft.requireWithinBounds();
      }
      case "progress" -> {
        return progress(Json.object(event.data()));
      }
      case "resync", "ended" -> throw KvResponses.end(event);
      default -> {} // An event type of a newer server.
    }
    return false;
  }

  private boolean progress(JsonNode data) {
    String reported = data.path("data_id").asText();
    if (isResuming && !reported.equals(dataId)) {
      throw ErrorCode.REVISION_COMPACTED.error("the tenant's data was restored or replaced");
    }
    isResuming = false;
    dataId = reported;
    String state = data.path("state").asText();
    unavailableReports = state.equals("unavailable") ? unavailableReports + 1 : 0;
    switch (state) {
      case "current" -> {
        failures = 0;
        map.publish(
            draft, System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(data.path("lag_ms").asLong()));
        return true;
      }
      case "restoring" -> map.fail(new RestoreInProgressException());
      case "unavailable" -> unavailable(data.path("detail").asText());
      case "" ->
          throw ErrorCode.OPERATION_UNKNOWN.error(
              "the gateway does not deliver whole transactions; upgrade it");
      default -> {} // The watch is catching up.
    }
    return false;
  }

  private void unavailable(String detail) {
    map.fail(ErrorCode.UNAVAILABLE.error("the gateway can't read these keys: " + detail));
    // A repetition comes a heartbeat later, so this gateway may be cut off.
    if (unavailableReports > 1 && transport.gateways().canFailOver()) {
      transport.gateways().failed(gateway);
      disconnect();
    }
  }

  private void recover(QuorateException why) {
    disconnect();
    boolean isTooLarge = why.code() == ErrorCode.RANGE_TOO_LARGE;
    boolean hasExpired = why.code() == ErrorCode.TOKEN_EXPIRED;
    if (!why.code().isTransient() && !hasExpired) {
      dataId = null;
    }
    if (isPositionLost(why)) {
      map.fail(ErrorCode.UNAVAILABLE.error("reading the keys again: " + why.detail(), why));
    } else if (!hasExpired || failures > 0) {
      // Every stream ends with its access token, which the next request renews.
      map.fail(why);
    }
    try {
      Thread.sleep((isTooLarge ? WHILE_TOO_LARGE : RECONNECTS).delayMs(++failures, 0));
    } catch (InterruptedException e) {
      // The flag stays clear, so that only the closing of the map ends this thread.
      map.fail(ErrorCode.UNAVAILABLE.error("the live map's thread was interrupted", e));
    }
  }

  void disconnect() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }

  private static boolean isPositionLost(QuorateException error) {
    return switch (error.code()) {
      case REVISION_COMPACTED, REVISION_IN_FUTURE, RESUME_TOKEN_INVALID -> true;
      default -> false;
    };
  }

  private static QuorateException silence() {
    return ErrorCode.DEADLINE_EXCEEDED.error("the gateway has not confirmed the watch in time");
  }
}
