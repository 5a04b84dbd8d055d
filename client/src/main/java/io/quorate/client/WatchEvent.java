package io.quorate.client;

import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Modification;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The changes to the watched keys at one revision of a group. A transaction has one event for each
 * group in which it changed keys. With {@link WatchRequest#withAtomic}, it has one event in all,
 * with the group and the revision of one of its parts.
 *
 * @param resumeToken resumes a later watch of the same keys after this event
 * @param transactionId of a transaction that changed keys in several groups, as in its result; else
 *     0
 * @param parts with a transaction id, the number of those groups; else 0
 */
public record WatchEvent(
    String group,
    long revision,
    List<Change> changes,
    String resumeToken,
    long transactionId,
    int parts) {
  public WatchEvent {
    changes = List.copyOf(changes);
  }

  /**
   * The change of one key.
   *
   * @param put the key's new record; null if the key was deleted or has expired
   * @param previous the key's previous record; null if the key was absent, or previous values were
   *     not requested
   * @param modified the time and the author of the put or the deletion; null if they are not known
   */
  public record Change(
      byte[] key,
      @Nullable KeyValue put,
      @Nullable KeyValue previous,
      @Nullable Modification modified) {

    public Optional<Instant> modifiedAt() {
      return Modifications.time(modified);
    }

    public Optional<Author> modifiedBy() {
      return Modifications.author(modified);
    }

    public boolean isPut() {
      return put != null;
    }

    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }
}
