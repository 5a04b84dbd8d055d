package io.quorate.gateway.watch;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.gateway.problem.ProblemException;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.TransactionPart;
import io.quorate.v1.WatchStatus;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A watch as server-sent events:
 *
 * <pre>
 *   id: g1:120,g2:77
 *   event: change
 *   data: {"group":"g1","revision":120,"changes":[{"type":"put","key":"a","value":"1",…}]}
 * </pre>
 *
 * and {@code progress}, {@code resync} and {@code ended} of the same form. The id is the client's
 * position after the event; it resumes from the last id that it received.
 */
final class ChangeEvents {
  private ChangeEvents() {}

  /** One event for each transaction. */
  static Buffer changes(WatchPage page) {
    return JsonWriter.write(
        256 + 192 * page.transactions().size(),
        (out, json) -> {
          for (RevisionChanges transaction : page.transactions()) {
            json.writeRaw(head("change", transaction.at()));
            transaction(out, json, transaction);
            json.flush();
            json.writeRaw("\n\n");
          }
        });
  }

  static Buffer progress(Positions at, @Nullable WatchStatus status) {
    JsonObject revisions = new JsonObject();
    for (int part = 0; part < at.count(); part++) {
      revisions.put(at.group(part), at.at(part));
    }
    JsonObject data = new JsonObject().put("revisions", revisions);
    if (status != null) {
      data.put("state", status.getState().name().toLowerCase(Locale.ROOT))
          .put("data_id", status.getDataId());
      if (status.getState() == WatchStatus.State.CURRENT) {
        data.put("lag_ms", status.getLagMs());
      } else if (!status.getDetail().isEmpty()) {
        data.put("detail", status.getDetail());
      }
    }
    return event("progress", at, data);
  }

  /** The last event of a stream that is not ended by its client. */
  static Buffer end(String name, QuorateException why, Positions at) {
    return event(
        name,
        at,
        new JsonObject()
            .put("code", why.code().code())
            .put("detail", why.detail())
            .mergeIn(ProblemException.membersOf(why)));
  }

  private static Buffer event(String name, Positions at, JsonObject data) {
    return Buffer.buffer(head(name, at) + data.encode() + "\n\n");
  }

  private static String head(String event, Positions at) {
    return "id: " + at.text() + "\nevent: " + event + "\ndata: ";
  }

  private static void transaction(JsonWriter out, JsonGenerator json, RevisionChanges transaction)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("group", transaction.group());
    json.writeNumberField("revision", transaction.revision());
    TransactionPart part = transaction.transaction();
    if (part != null) {
      json.writeNumberField("transaction_id", part.transactionId());
      json.writeNumberField("parts", part.parts());
    }
    json.writeArrayFieldStart("changes");
    for (Change change : transaction.changes()) {
      change(out, json, change);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void change(JsonWriter out, JsonGenerator json, Change change) throws IOException {
    json.writeStartObject();
    Entry put = change.put();
    if (put == null) {
      json.writeStringField("type", "delete");
      out.bytes("key", change.key());
      json.writeNumberField("mod_revision", change.revision());
      out.modified(change.deleted());
    } else {
      json.writeStringField("type", "put");
      out.record(put, true);
    }
    Entry previous = change.previous();
    if (previous != null && change.hasPreviousValue()) {
      json.writeFieldName("previous");
      out.object(previous, true);
    }
    json.writeEndObject();
  }
}
