package io.quorate.gateway.lock;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Modification;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.QueueName;
import io.quorate.proto.time.Timestamps;
import io.quorate.v1.QueuePlace;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * A place in a queue as responses show it, with what is known about its owner.
 *
 * @param author null if it is not known
 * @param address empty if it is not known
 * @param sinceMs since when the place has held the lock, or has waited; 0 if it is not known
 */
record ShownPlace(Candidate place, @Nullable Author author, String address, long sinceMs) {
  /** The caller's own place, which is shown alike in the response to each retry. */
  static ShownPlace own(Candidate place) {
    return new ShownPlace(place, null, "", 0);
  }

  /** An election has no {@link PlaceNote}s, because its values are those of the candidates. */
  static ShownPlace first(QueueName.Kind kind, Candidate place) {
    return kind == QueueName.Kind.ELECTION
        ? new ShownPlace(place, authorOf(place), "", 0)
        : new ShownPlace(
            place,
            authorOf(place),
            PlaceNote.of(place.entry()).address(),
            PlaceNote.heldSinceMs(place));
  }

  /** A place that waits for a lock. */
  static ShownPlace waiter(Candidate place) {
    PlaceNote note = PlaceNote.of(place.entry());
    return new ShownPlace(place, authorOf(place), note.address(), note.sinceMs());
  }

  private static @Nullable Author authorOf(Candidate place) {
    Modification modified = place.entry().modified();
    return modified == null ? null : modified.author();
  }

  JsonObject json() {
    JsonObject json =
        new JsonObject()
            .put("key", JsonWriter.value(place.key()))
            .put("lease", Long.toString(place.leaseId()))
            .put("fencing_token", place.fencingToken());
    if (author != null) {
      json.put("user", author.user());
      if (!author.apiKeyId().isEmpty()) {
        json.put("api_key", author.apiKeyId());
      }
    }
    if (!address.isEmpty()) {
      json.put("address", address);
    }
    return sinceMs == 0 ? json : json.put("since", Timestamps.of(sinceMs));
  }

  QueuePlace message() {
    return QueuePlace.newBuilder()
        .setKey(UnsafeByteOperations.unsafeWrap(place.key()))
        .setLease(place.leaseId())
        .setFencingToken(place.fencingToken())
        .setUser(author == null ? "" : author.user())
        .setApiKey(author == null ? "" : author.apiKeyId())
        .setAddress(address)
        .setSinceMs(sinceMs)
        .build();
  }

  /** Such as "ada with lease 7312 from 10.0.0.7 since 2026-01-31T09:00:00.123Z". */
  String text() {
    return (author == null ? "" : author.user() + " with ")
        + "lease "
        + place.leaseId()
        + (address.isEmpty() ? "" : " from " + address)
        + " since "
        + (sinceMs == 0 ? "revision " + place.fencingToken() : Timestamps.of(sinceMs));
  }
}
