package io.quorate.gateway.batch;

import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.ShardLayout;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.ReadRoutes;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Completes reads of one shard from the history of the groups that had it earlier. The current
 * owner is always read first, since only it knows the tenant's revision and compaction. On its
 * event loop only.
 */
record FormerOwnerReads(BiFunction<GroupRoute, ReadOperation, Future<ReadResult>> send) {
  /** Whether a read can reach back before a move. */
  static boolean concern(ReadOperation read) {
    return read.revision() != 0 || read instanceof ReadOperation.Versions;
  }

  /**
   * Returns the owner's result, or a better one from a former owner. The groups of a tenant with
   * several shards count in parallel, so the owner's compact revision says nothing about theirs.
   *
   * @param shards the tenant's number of shards
   */
  Future<ReadResult> complete(
      ShardLayout layout, int shards, ReadOperation read, ReadResult result) {
    boolean isMissing =
        shards > 1 ? isCompacted(result.plain()) : result.plain() instanceof ReadResult.Compacted;
    if (isMissing && read.revision() < layout.begunBy().getTargetRevision()) {
      return readAt(layout.atRevision(read.revision()), read.plain(), read.revision())
          .map(former ->
              result instanceof ReadResult.AtRevision now && !isRejection(former)
                  ? new ReadResult.AtRevision(now.tenantRevision(), former)
                  : former);
    } else if (result instanceof ReadResult.VersionPage page) {
      return withEarlierVersions(layout, (ReadOperation.Versions) read, page);
    }
    return Future.succeededFuture(isRejection(result.plain()) ? result.plain() : result);
  }

  private static boolean isRejection(ReadResult result) {
    return result instanceof ReadResult.Refused || result instanceof ReadResult.Compacted;
  }

  private Future<ReadResult> readAt(ShardLayout then, ReadOperation read, long revision) {
    GroupRoute owner = then.groups().get(0).group();
    return send.apply(owner, ReadRoutes.atFormerOwner(read, then.clamp(owner.groupId(), revision)))
        .compose(result ->
            result instanceof ReadResult.VersionPage page
                ? withEarlierVersions(then, (ReadOperation.Versions) read, page)
                : Future.succeededFuture(result));
  }

  /**
   * Replaces the versions that a move has copied by the former owner's, while it still has them.
   */
  private Future<ReadResult> withEarlierVersions(
      ShardLayout layout, ReadOperation.Versions read, ReadResult.VersionPage page) {
    long adoptedAt = layout.begunBy().getTargetRevision();
    List<ReadResult.TimedVersion> all = page.versions();
    List<ReadResult.TimedVersion> own =
        all.stream().takeWhile(version -> version.entry().modRevision() > adoptedAt).toList();
    boolean hasCopy = own.size() < all.size();
    if (!hasCopy && page.more()) {
      return Future.succeededFuture(page);
    }
    ReadResult alone =
        new ReadResult.VersionPage(
            false,
            hasCopy && !all.get(own.size()).isDeletion() ? all.subList(0, own.size() + 1) : own);
    if (!layout.hasPrevious()) {
      return Future.succeededFuture(alone);
    }
    // After a compaction at this owner, versions between the two groups' lists may be missing.
    ReadOperation atHandover =
        new ReadOperation.Get(
            read.tenantId(), read.shard(), layout.epoch(), adoptedAt, true, read.key());
    return send.apply(layout.groups().get(0).group(), atHandover)
        .compose(probe -> {
          if (isRejection(probe)) {
            // The caller retries what the current owner has rejected for another reason.
            boolean isEnd = isCompacted(probe) || !layout.isCurrent();
            return Future.succeededFuture(isEnd ? alone : probe);
          }
          return readAt(layout.previous(), read, adoptedAt)
              .map(result ->
                  result instanceof ReadResult.VersionPage earlier
                      ? joined(own, earlier, read.limit())
                      : alone);
        });
  }

  private static boolean isCompacted(ReadResult result) {
    return result instanceof ReadResult.Compacted
        || (result instanceof ReadResult.Refused refused
            && refused.code() == ErrorCode.REVISION_COMPACTED);
  }

  private static ReadResult joined(
      List<ReadResult.TimedVersion> newer, ReadResult.VersionPage earlier, int limit) {
    return new ReadResult.VersionPage(
        earlier.more() || newer.size() + earlier.versions().size() > limit,
        Stream.concat(newer.stream(), earlier.versions().stream()).limit(limit).toList());
  }
}
