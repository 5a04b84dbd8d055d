package io.quorate.proto.op;

import io.quorate.proto.key.Shards;

/** The shard of one comparison or step of a transaction, given the tenant's number of shards. */
public final class TxnShards {
  /** A range whose keys may be in any shard. */
  public static final int ALL = -1;

  /** A step that names no key itself. */
  public static final int NONE = -2;

  private TxnShards() {}

  public static int of(Compare compare, int shards) {
    return switch (compare.kind()) {
      case VALUE, NUMBER, COUNTER -> Shards.shardOf(compare.key(), shards);
      case RANGE -> Shards.shardOfRange(compare.key(), ((Compare.OfRange) compare).end(), shards);
      case KEYS -> Shards.shardOfRange(compare.key(), ((Compare.OfKeys) compare).end(), shards);
    };
  }

  public static int of(TxnStep step, int shards) {
    return switch (step) {
      case TxnStep.OnKey onKey -> Shards.shardOf(onKey.key(), shards);
      case TxnStep.DeleteRange range -> Shards.shardOfRange(range.start(), range.end(), shards);
      case TxnStep.Range range ->
          Shards.shardOfRange(range.query().start(), range.query().end(), shards);
      default -> NONE;
    };
  }
}
