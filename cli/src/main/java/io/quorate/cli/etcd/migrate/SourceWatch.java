package io.quorate.cli.etcd.migrate;

import io.quorate.etcd.v3.Event;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of the old etcd, in order and without gaps.
 *
 * <p>It watches all keys, also for a prefix. Every revision then has an event, which proves how far
 * the watch has come. Progress notifications don't: many releases of etcd send them ahead of the
 * events. After a broken connection, the events of an incomplete revision are delivered again. Not
 * thread-safe.
 */
final class SourceWatch implements AutoCloseable {
  private final Source source;
  private final Runnable checkSource;
  private boolean hasPrevious;
  private @Nullable SourceCall call;

  /** All events up to this revision were delivered. */
  private long position;

  /** The highest revision of an event; above the position within a fragmented response. */
  private long seen;

  /**
   * Creates a watch of the changes after a revision.
   *
   * @param checkSource runs before each connection, and throws if the source is no longer the same
   */
  SourceWatch(Source source, long position, Runnable checkSource) {
    this.source = source;
    this.position = position;
    this.checkSource = checkSource;
  }

  /** Makes each event carry the key's previous state. Call it before the first event is read. */
  void includePrevious() {
    hasPrevious = true;
  }

  long position() {
    return position;
  }

  /** Whether no event beyond the position was delivered. */
  boolean isBetweenRevisions() {
    return seen <= position;
  }

  /**
   * Returns the next events, of which the caller knows that they exist.
   *
   * @throws SourceException with {@link SourceException#COMPACTED} if they are lost
   */
  List<Event> next() {
    return source.retried(() -> {
      try {
        return read();
      } catch (SourceException e) {
        close();
        throw e;
      }
    });
  }

  private List<Event> read() {
    if (call == null) {
      call = open();
    }
    WatchResponse response = call.poll(WatchResponse.parser(), Source.SILENCE);
    if (response == null) {
      throw SourceException.unavailable("the watch has delivered nothing after " + position);
    } else if (response.getCompactRevision() != 0) {
      throw compacted();
    } else if (response.getCanceled()) {
      throw new SourceException(GrpcStatus.UNKNOWN, "watch ended: " + response.getCancelReason());
    }
    for (Event event : response.getEventsList()) {
      long revision = event.getKv().getModRevision();
      if (revision > Math.max(seen, position) + 1) {
        throw compacted();
      }
      seen = Math.max(seen, revision);
    }
    if (response.getEventsCount() > 0 && !response.getFragment()) {
      position = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
    }
    return response.getEventsList();
  }

  private SourceCall open() {
    checkSource.run();
    // Older releases accept a watch at the compacted revision, and leave out its deletions.
    var _ = source.range(RangeRequest.newBuilder().setKey(Source.ZERO).setRevision(position));
    var all =
        WatchCreateRequest.newBuilder()
            .setKey(Source.ZERO)
            .setRangeEnd(Source.ZERO)
            .setStartRevision(position + 1)
            .setPrevKv(hasPrevious)
            .setFragment(true);
    return source.stream("Watch/Watch", WatchRequest.newBuilder().setCreateRequest(all).build());
  }

  static SourceException compacted() {
    return new SourceException(GrpcStatus.OUT_OF_RANGE, SourceException.COMPACTED);
  }

  @Override
  public void close() {
    if (call != null) {
      call.close();
      call = null;
    }
  }
}
