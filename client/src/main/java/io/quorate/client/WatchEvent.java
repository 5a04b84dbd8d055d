package io.quorate.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes to the watched keys at one revision of a group. A transaction has one event for each
 * group in which it changed keys.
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

  /** Creates an event that is not a part of a transaction over several groups. */
  public WatchEvent(String group, long revision, List<Change> changes, String resumeToken) {
    this(group, revision, changes, resumeToken, 0, 0);
  }

  /**
   * The change of one key.
   *
   * @param put the key's new record; null if the key was deleted or has expired
   * @param previous the key's previous record; null if the key was absent, or previous values were
   *     not requested
   */
  public record Change(byte[] key, @Nullable KeyValue put, @Nullable KeyValue previous) {
    public boolean isPut() {
      return put != null;
    }
  }
}
