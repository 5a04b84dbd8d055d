package io.quorate.gateway.lock;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.Queue;
import io.quorate.proto.queue.Queue.Standing;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of a key in a lock's queue, such as {@code 10.0.0.7 waiting since=1769850000123}.
 *
 * <p>A place begins to wait or to hold the lock when its key is written. A repeated call writes the
 * key again, so it copies the earlier time into the value.
 *
 * @param address the caller's; empty if it is not known
 * @param isWaiting whether another lease held the lock when the note was written
 * @param sinceMs the Unix time at which that state began; 0 for the time of the write
 */
record PlaceNote(String address, boolean isWaiting, long sinceMs) {
  /** No note is longer. */
  static final int MAX_BYTES = 100;

  private static final Pattern FORM =
      Pattern.compile(
          "([0-9]{1,3}(?:\\.[0-9]{1,3}){3}|[0-9a-f]{0,4}:[0-9a-f.:]{1,40}(?:%[\\w.-]{1,16})?|)"
              + "( waiting)?(?: since=([0-9]{1,15}))?");

  /** Reads a key's note. A value of another form, which a user has written, says nothing. */
  static PlaceNote of(Entry entry) {
    Matcher note = FORM.matcher(new String(entry.value(), StandardCharsets.ISO_8859_1));
    Modification modified = entry.modified();
    long writtenMs = modified == null ? 0 : modified.timeMs();
    if (!note.matches()) {
      return new PlaceNote("", false, writtenMs);
    }
    long sinceMs = note.group(3) == null ? writtenMs : Long.parseLong(note.group(3));
    return new PlaceNote(note.group(1), note.group(2) != null, Math.min(sinceMs, writtenMs));
  }

  /** The note that a call writes after it has read the queue. */
  static PlaceNote next(String address, Queue queue, long leaseId) {
    Standing standing = queue.standing(leaseId);
    if (standing instanceof Standing.Waits waits) {
      return new PlaceNote(address, true, of(waits.own().entry()).sinceMs());
    } else if (standing instanceof Standing.Holds holds) {
      return new PlaceNote(address, false, heldSinceMs(holds.own()));
    }
    return new PlaceNote(address, queue.holder() != null, 0);
  }

  /** Since when the first place has held the lock; 0 until one of its calls has noticed that. */
  static long heldSinceMs(Candidate holder) {
    PlaceNote note = of(holder.entry());
    return note.isWaiting() ? 0 : note.sinceMs();
  }

  byte[] bytes() {
    return (address + (isWaiting ? " waiting" : "") + (sinceMs == 0 ? "" : " since=" + sinceMs))
        .getBytes(StandardCharsets.US_ASCII);
  }
}
