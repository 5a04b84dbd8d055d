package io.quorate.storage.data.group;

/**
 * The disk space that a group has for copies of deleted values.
 *
 * @param shareBytes what it can take if all groups of the node delete at once
 * @param maxBytes what it may take before it discards its history
 * @param isDiskFull whether the disk is below its reserve
 */
public record DeletionSpace(long shareBytes, long maxBytes, boolean isDiskFull) {
  public static final DeletionSpace UNLIMITED =
      new DeletionSpace(Long.MAX_VALUE, Long.MAX_VALUE, false);

  /** The space that the group has on both disks. */
  public DeletionSpace min(DeletionSpace other) {
    return new DeletionSpace(
        Math.min(shareBytes, other.shareBytes),
        Math.min(maxBytes, other.maxBytes),
        isDiskFull || other.isDiskFull);
  }
}
