package io.quorate.storage.data.snapshot;

import io.quorate.storage.data.mvcc.Position;

/**
 * A snapshot's header.
 *
 * @param clusterId the cluster that it was taken in
 * @param groupId the group whose state it is
 * @param createdAtMs when it was started, by the writing node's clock, in Unix milliseconds;
 *     informative only
 * @param position the position of the group's state, such as its applied index and revision
 */
public record SnapshotMetadata(
    String clusterId, String groupId, long createdAtMs, Position position) {
  static final int MAX_ID_BYTES = 256;

  /** A UTF-16 char takes at most three bytes in UTF-8. */
  private static final int MAX_ID_CHARS = MAX_ID_BYTES / 3;

  public SnapshotMetadata {
    if (clusterId.length() > MAX_ID_CHARS || groupId.length() > MAX_ID_CHARS) {
      throw new IllegalArgumentException("an id has more than " + MAX_ID_CHARS + " characters");
    }
  }
}
