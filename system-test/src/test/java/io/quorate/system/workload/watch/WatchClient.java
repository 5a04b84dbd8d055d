package io.quorate.system.workload.watch;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads one watch. If the stream breaks, it resumes at any gateway after the last event. If that
 * history was compacted, it reads the keys again and resumes from there. For one thread, except for
 * {@link #stop}.
 */
final class WatchClient implements AutoCloseable {
  /** The load tells it something all the time; a silent gateway may have lost its machine. */
  private static final int TIMEOUT_MS = 5_000;

  private static final int SLOW_BUFFER_BYTES = 8 << 10;
  private static final int SLOW_EVENTS = 100;
  private static final int EVENTS_AT_A_TIME = 200;

  /** How a client reads. */
  enum Manner {
    STEADY,
    /** With pauses in which its connection fills up. */
    SLOW,
    /** Leaves after some events and comes back, elsewhere perhaps. */
    RESTLESS,
    /** The same, and stays away for longer than history is kept while {@link Compactions} run. */
    AWAY
  }

  private final WatchRecorder log;
  private final Manner manner;
  private final String rereads;
  private final List<SignedInGateway> endpoints;
  private final Random random;
  private long awayUntilNanos = System.nanoTime();
  private SignedInGateway endpoint;
  private String authorization = "";
  private @Nullable HttpConnection connection;
  private volatile @Nullable SseReader events;
  private volatile boolean isStopped;
  private int left;

  /**
   * Connects nowhere yet.
   *
   * @param rereads the prefix of the keys that it reads when history is gone
   */
  WatchClient(
      WatchRecorder log,
      Manner manner,
      String rereads,
      List<SignedInGateway> endpoints,
      Random random) {
    this.log = log;
    this.manner = manner;
    this.rereads = rereads;
    this.endpoints = endpoints;
    this.random = random;
    this.endpoint = endpoints.get(0);
  }

  /**
   * Reads some events, or connects; false when that failed.
   *
   * @param inHurry whether a slow watcher must now read at full speed
   */
  boolean next(boolean inHurry) {
    if (isStopped || (!inHurry && System.nanoTime() - awayUntilNanos < 0)) {
      return false;
    }
    try {
      if (log.mustReread()) {
        reread();
      }
      if (events == null) {
        return connect();
      }
      SseReader open = events;
      for (int i = 0; i < EVENTS_AT_A_TIME && open != null; i++) {
        SseReader.Event event = open.next();
        if (event == null) {
          close();
          return false;
        }
        take(event);
        rest(inHurry);
        open = events;
      }
      return true;
    } catch (IOException lost) {
      close();
      return false;
    }
  }

  /** Ends the stream from another thread; it does not come back. */
  void stop() {
    isStopped = true;
    SseReader open = events;
    if (open != null) {
      open.close();
    }
  }

  private boolean connect() throws IOException {
    endpoint = endpoints.get(random.nextInt(endpoints.size()));
    authorization = endpoint.session().authorization();
    List<String> headers = new ArrayList<>(List.of("Authorization", authorization));
    if (log.hasBegun()) {
      headers.addAll(List.of("Last-Event-ID", log.position()));
    }
    int buffer = manner == Manner.SLOW ? SLOW_BUFFER_BYTES : 0;
    HttpConnection fresh = new HttpConnection(endpoint.gateway(), TIMEOUT_MS, buffer);
    connection = fresh;
    Response head = fresh.openStream(log.scope().target(), headers.toArray(String[]::new));
    if (head.status() == 200) {
      events = new SseReader(fresh);
      left = 1 + random.nextInt(log.scope().isPrefix() ? 800 : 8);
      return true;
    }
    close();
    switch (head.status()) {
      case 401 -> endpoint.session().refused(authorization);
      case 410 -> compacted(head.json());
      case 429, 500, 503, 504 -> {}
      default -> throw new IllegalStateException("a watch was answered " + head);
    }
    return false;
  }

  private void compacted(JsonNode gone) {
    log.compacted(gone.required("group").textValue(), gone.required("compact_revision").asLong());
  }

  private void reread() throws IOException {
    SignedInGateway any = endpoints.get(random.nextInt(endpoints.size()));
    log.reread(Resync.of(any, TIMEOUT_MS, rereads, log.scope()));
  }

  private void take(SseReader.Event event) {
    JsonNode data = Json.parse(event.data());
    switch (event.name()) {
      case "change" -> log.add(WatchEvent.of(data), event.id());
      case "progress" -> log.progress(event.id());
      case "resync", "ended" -> {
        log.progress(event.id());
        ended(data);
      }
      default -> throw new IllegalStateException("an event of no known name: " + event);
    }
  }

  private void ended(JsonNode data) {
    close();
    String code = data.required("code").textValue();
    switch (code) {
      case "revision_compacted" -> compacted(data);
      // The clock by which the token was given has jumped.
      case "unauthenticated" -> endpoint.session().refused(authorization);
      case "unavailable", "slow_consumer", "token_expired", "stale_epoch", "overloaded" -> {}
      default -> throw new IllegalStateException("a watch was ended by " + data);
    }
  }

  private void rest(boolean inHurry) {
    left--;
    if (manner == Manner.RESTLESS && left <= 0) {
      close();
    } else if (manner == Manner.AWAY && left <= 0) {
      close();
      long awayMs = 1_000L + random.nextInt(2_000);
      awayUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(awayMs);
    } else if (manner == Manner.SLOW && !inHurry && left % SLOW_EVENTS == 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100 + random.nextInt(600)));
    }
  }

  @Override
  public void close() {
    HttpConnection open = connection;
    connection = null;
    events = null;
    if (open != null) {
      open.close();
    }
  }
}
