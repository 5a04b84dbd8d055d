package io.quorate.proto.op;

/** The parts of a read that its route depends on. */
public final class ReadRoutes {
  private ReadRoutes() {}

  /** The shards that a read names; none for a read of the whole group. */
  public static int[] shards(ReadOperation operation) {
    ReadOperation read = operation.plain();
    if (read instanceof ReadOperation.Get get) {
      return new int[] {get.shard()};
    } else if (read instanceof ReadOperation.Scan scan) {
      return scan.shards();
    } else if (read instanceof ReadOperation.KeptDifferences kept) {
      return kept.keys().shards();
    } else if (read instanceof ReadOperation.Changes changes) {
      return changes.shards();
    } else if (read instanceof ReadOperation.FindChanges find) {
      return find.shards();
    } else if (read instanceof ReadOperation.Count count) {
      return new int[] {count.shard()};
    } else if (read instanceof ReadOperation.Versions versions) {
      return new int[] {versions.shard()};
    } else if (read instanceof ReadOperation.KeptVersions kept) {
      return new int[] {kept.shard()};
    } else if (read instanceof ReadOperation.Commits commits) {
      return new int[] {commits.shard()};
    } else if (read instanceof ReadOperation.TenantState state) {
      return new int[] {state.shard()};
    }
    return read instanceof ReadOperation.OfLeases leases ? new int[] {leases.shard()} : new int[0];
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
