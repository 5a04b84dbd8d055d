package io.quorate.storage.data.apply.state;

/**
 * A tenant's usage in one group.
 *
 * @param handoverEpoch of the last move that has brought or taken shards; the usage includes it
 */
public record UsageShare(Usage usage, long handoverEpoch) {
  public static final UsageShare NONE = new UsageShare(Usage.NONE, 0);
}
