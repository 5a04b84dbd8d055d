package io.quorate.gateway.etcd;

import com.google.protobuf.CodedOutputStream;
import io.quorate.etcd.v3.Event;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.gateway.watch.WatchPage;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Entry;
import io.quorate.proto.vertx.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/** Converts changes to the events of watch responses. Pure. */
final class WatchEvents {
  private WatchEvents() {}

  static Event event(Change change) {
    Entry put = change.put();
    Entry previous = change.previous();
    Event.Builder event = Event.newBuilder();
    if (put == null) {
      event
          .setType(Event.Type.DELETE)
          .setKv(
              KeyValue.newBuilder()
                  .setKey(Messages.wrap(change.key()))
                  .setModRevision(change.revision()));
    } else {
      event.setKv(Messages.keyValue(put));
    }
    // A key that was deleted and put in one transaction counts as new.
    if (previous != null
        && change.hasPreviousValue()
        && (put == null || put.createRevision() != change.revision())) {
      event.setPrevKv(Messages.keyValue(previous));
    }
    return event.build();
  }

  /** The events of a page, as serialized fields that complete a response. */
  static Buffer serialized(WatchPage page) {
    WatchResponse.Builder response = WatchResponse.newBuilder();
    page.transactions()
        .forEach(
            revision -> revision.changes().forEach(change -> response.addEvents(event(change))));
    return NettyBuffers.wrap(response.build().toByteArray());
  }

  /**
   * Packs changes into responses.
   *
   * @param maxBytes the size above which a response continues in a further fragment
   */
  static List<WatchResponse> responses(WatchResponse head, List<Change> changes, long maxBytes) {
    List<WatchResponse> responses = new ArrayList<>(1);
    WatchResponse.Builder response = head.toBuilder();
    long bytes = head.getSerializedSize();
    for (Change change : changes) {
      Event event = event(change);
      int size = CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
      if (response.getEventsCount() > 0 && bytes + size >= maxBytes) {
        responses.add(response.setFragment(true).build());
        response = head.toBuilder();
        bytes = head.getSerializedSize();
      }
      response.addEvents(event);
      bytes += size;
    }
    responses.add(response.build());
    return responses;
  }
}
