package io.quorate.proto.op;

/** The parts of a read that its route depends on. */
public final class ReadRoutes {
  private ReadRoutes() {}

  /** The shards that a read names; none for a read of the whole group. */
  public static int[] shards(ReadOperation operation) {
    ReadOperation read = operation.plain();
    return switch (read) {
      case ReadOperation.Get get -> new int[] {get.shard()};
      case ReadOperation.Scan scan -> scan.shards();
      case ReadOperation.KeptDifferences kept -> kept.keys().shards();
      case ReadOperation.Changes changes -> changes.shards();
      case ReadOperation.FindChanges find -> find.shards();
      case ReadOperation.Count count -> new int[] {count.shard()};
      case ReadOperation.Versions versions -> new int[] {versions.shard()};
      case ReadOperation.KeptVersions kept -> new int[] {kept.shard()};
      case ReadOperation.Commits commits -> new int[] {commits.shard()};
      case ReadOperation.TenantState state -> new int[] {state.shard()};
      case ReadOperation.OfLeases leases -> new int[] {leases.shard()};
      default -> new int[0];
    };
  }

  /** A read of keys as it is sent to the group that had them at a revision. */
  public static ReadOperation atFormerOwner(ReadOperation read, long revision) {
    int tenantId = read.tenantId();
    long epoch = ReadOperation.FORMER_OWNER;
    if (read instanceof ReadOperation.Get get) {
      return new ReadOperation.Get(
          tenantId, get.shard(), epoch, revision, get.withoutValue(), get.key());
    } else if (read instanceof ReadOperation.Count count) {
      return new ReadOperation.Count(
          tenantId, count.shard(), epoch, revision, count.start(), count.end());
    } else if (read instanceof ReadOperation.Versions versions) {
      return new ReadOperation.Versions(
          tenantId, versions.shard(), epoch, revision, versions.limit(), versions.key());
    }
    ReadOperation.Scan scan = (ReadOperation.Scan) read;
    return new ReadOperation.Scan(
        tenantId,
        scan.shards(),
        epoch,
        revision,
        scan.start(),
        scan.end(),
        scan.limit(),
        scan.maxBytes(),
        scan.keysOnly(),
        scan.reverse(),
        scan.listsPurged());
  }
}
