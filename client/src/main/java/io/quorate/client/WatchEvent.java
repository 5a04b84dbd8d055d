package io.quorate.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes to the watched keys at one revision of a group. A transaction is never split.
 *
 * @param resumeToken resumes a later watch of the same keys after this event
 */
public record WatchEvent(String group, long revision, List<Change> changes, String resumeToken) {
  public WatchEvent {
    changes = List.copyOf(changes);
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
