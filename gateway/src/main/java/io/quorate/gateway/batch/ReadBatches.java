package io.quorate.gateway.batch;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.runtime.fair.WorkEstimates;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Batches of reads, which are safe to retry. Gets whose values do not fit into the reply are resent
 * in a later frame; a scan has a frame of its own.
 */
enum ReadBatches implements BatchType<ReadOperation, ReadResult> {
  GETS(false, false, 64, 4),
  STALE_GETS(true, false, 64, 4),
  /** Gets of tenants whose values are large. */
  LARGE_GETS(false, true, 16, 4),
  LARGE_STALE_GETS(true, true, 16, 4),
  SCANS(false, false, 1, 4),
  STALE_SCANS(true, false, 1, 4),
  CHANGES(false, false, 1, 8),
  /** Reads of one lease. A renewal by a user with limited rights needs one. */
  LEASES(false, false, 1, 8);

  /** From this size on, transferring a value takes longer than most whole gets. */
  private static final int LARGE_BYTES = 32 << 10;

  private static final int OVERHEAD_BYTES = 64;

  @SuppressWarnings("ImmutableEnumChecker") // flags and numbers
  private final Traits traits;

  ReadBatches(boolean anyReplica, boolean isLarge, int maxOperations, int maxInFlight) {
    this.traits = new Traits(false, anyReplica, isLarge, maxOperations, maxInFlight);
  }

  @Override
  public Traits traits() {
    return traits;
  }

  /**
   * Returns the batch type for a linearizable read.
   *
   * @param expectedBytes estimated size of the tenant's values
   */
  static ReadBatches of(ReadOperation read, int expectedBytes) {
    if (read.plain() instanceof ReadOperation.Get get) {
      return ofGet(false, get.withoutValue() ? 0 : expectedBytes);
    } else if (read instanceof ReadOperation.TenantState) {
      return GETS;
    } else if (read.plain() instanceof ReadOperation.Lease) {
      return LEASES;
    }
    return read instanceof ReadOperation.EndPolls ? CHANGES : SCANS;
  }

  /**
   * Returns the batch type for a get.
   *
   * @param expectedBytes estimated size of its response
   */
  static ReadBatches ofGet(boolean stale, int expectedBytes) {
    if (expectedBytes >= LARGE_BYTES) {
      return stale ? LARGE_STALE_GETS : LARGE_GETS;
    }
    return stale ? STALE_GETS : GETS;
  }

  @Override
  public int bytesOf(ReadOperation read) {
    ReadOperation operation = read.plain();
    if (operation instanceof ReadOperation.Get get) {
      return OVERHEAD_BYTES + get.key().length;
    }
    if (operation instanceof ReadOperation.Changes changes) {
      int bounds =
          changes.ranges().stream()
              .mapToInt(keys -> 4 + keys.start().length + keys.end().length)
              .sum();
      return OVERHEAD_BYTES + bounds + 3 * changes.shards().length;
    }
    if (operation instanceof ReadOperation.FindChanges find) {
      return OVERHEAD_BYTES + Limits.MAX_KEY_BYTES + 3 * find.shards().length;
    }
    if (operation instanceof ReadOperation.Count count) {
      return OVERHEAD_BYTES + count.start().length + count.end().length;
    }
    if (operation instanceof ReadOperation.KeptDifferences kept) {
      return OVERHEAD_BYTES + bytesOf(kept.keys()) + kept.rules().bytes();
    }
    if (operation instanceof ReadOperation.EndPolls polls) {
      return OVERHEAD_BYTES + polls.start().length + polls.end().length;
    }
    if (operation instanceof ReadOperation.RevisionAt
        || operation instanceof ReadOperation.Commits
        || operation instanceof ReadOperation.TenantState) {
      return OVERHEAD_BYTES;
    }
    if (operation instanceof ReadOperation.OfLeases
        || operation instanceof ReadOperation.Versions
        || operation instanceof ReadOperation.KeptVersions) {
      return OVERHEAD_BYTES + Limits.MAX_KEY_BYTES;
    }
    ReadOperation.Scan scan = (ReadOperation.Scan) operation;
    return OVERHEAD_BYTES + scan.start().length + scan.end().length + 3 * scan.shards().length;
  }

  @Override
  public long estimate(WorkEstimates estimates, ReadOperation operation) {
    return estimates.of(operation);
  }

  @Override
  public void correct(WorkEstimates estimates, ReadOperation operation, long work) {
    estimates.correct(operation, work);
  }

  @Override
  public Buffer encode(
      String groupId,
      List<PendingOperation<ReadOperation, ReadResult>> operations,
      RoutingTable table,
      @Nullable FrameTag tag) {
    List<ReadOperation> reads = new ArrayList<>(operations.size());
    int bytes = OVERHEAD_BYTES;
    for (PendingOperation<ReadOperation, ReadResult> pending : operations) {
      reads.add(pending.operation);
      bytes += pending.bytes;
    }
    return encode(groupId, traits.anyReplica(), table.hasAuthors(), reads, bytes);
  }

  /** Encodes a frame of reads; {@code bytes} is its estimated size. */
  static Buffer encode(
      String groupId, boolean stale, boolean withAuthors, List<ReadOperation> reads, int bytes) {
    ByteWriter out = new ByteWriter(bytes);
    ReadFrames.writeRequest(new ReadFrames.Request(groupId, stale, reads, 0, withAuthors), out);
    return CallFrames.message(out);
  }

  @Override
  public Reply<ReadResult> decode(Buffer frame) {
    return ReadFrames.readReply(CallFrames.reader(frame));
  }

  @Override
  public int responseBytes(ReadResult read) {
    ReadResult result = read.plain();
    if (result instanceof ReadResult.Found found) {
      return found.entry().value().length;
    }
    if (!(result instanceof ReadResult.Page page)) {
      return -1;
    }
    int bytes = 0;
    for (Entry entry : page.entries()) {
      bytes += entry.bytes();
    }
    return bytes;
  }

  @Override
  public @Nullable ErrorCode refusal(ReadResult result) {
    return result instanceof ReadResult.Refused refused ? refused.code() : null;
  }

  @Override
  public @Nullable ReadResult refusalOfLostShard(TenantRecord tenant, ReadOperation operation) {
    return LostShards.areNeeded(tenant, operation)
        ? new ReadResult.Refused(ErrorCode.SHARD_LOST, "")
        : null;
  }

  @Override
  public boolean repeatable(ReadOperation operation) {
    return true;
  }

  @Override
  public int shardOf(ReadOperation operation) {
    return operation instanceof ReadOperation.TenantState state
        ? state.shard()
        : ((ReadOperation.Get) operation.plain()).shard();
  }

  @Override
  public ReadOperation withEpoch(ReadOperation operation, long epoch) {
    if (operation instanceof ReadOperation.WithRevision wrapped) {
      return new ReadOperation.WithRevision(
          withEpoch(wrapped.read(), epoch), wrapped.isContinued());
    }
    if (operation instanceof ReadOperation.TenantState state) {
      return new ReadOperation.TenantState(
          state.tenantId(), state.shard(), epoch, state.withOldest());
    }
    ReadOperation.Get get = (ReadOperation.Get) operation;
    return new ReadOperation.Get(
        get.tenantId(), get.shard(), epoch, get.revision(), get.withoutValue(), get.key());
  }
}
