package io.quorate.storage.controller.backup;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertRows;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.backup.RevertHistory;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.rpc.GrpcFailure;
import io.quorate.storage.rpc.client.PeerCalls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Sends the reads of reverts to the leaders of former owners, which it finds by trying the members
 * in turn. Blocks; thread-safe.
 */
final class RevertCalls implements RevertHistory.Remote {
  private static final long CALL_MS = 5_000;

  /** Outlasts an election, so that a large revert does not start its phase again for one. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(6);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final String nodeId;
  private final RevertService local;
  private final PeerCalls peers;
  private final CatalogFeed feed;
  private final BooleanSupplier stopping;

  /** By group, how many calls have failed; selects among its members. */
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  RevertCalls(
      String nodeId,
      RevertService local,
      PeerCalls peers,
      CatalogFeed feed,
      BooleanSupplier stopping) {
    this.nodeId = nodeId;
    this.local = local;
    this.peers = peers;
    this.feed = feed;
    this.stopping = stopping;
  }

  @Override
  public RevertRows read(RevertRead read) {
    String groupId = read.getGroupId();
    long endNanos = System.nanoTime() + RETRY_NANOS;
    while (true) {
      int failed = failures.getOrDefault(groupId, 0);
      try {
        return call(read, failed).toCompletableFuture().join();
      } catch (CompletionException e) {
        Throwable cause = GrpcFailure.unwrap(e);
        if (cause instanceof QuorateException known
            && known.code() == ErrorCode.REVISION_COMPACTED) {
          throw known.code().error("former group " + groupId + ": " + known.detail(), e);
        }
        failures.put(groupId, failed + 1);
        if (System.nanoTime() - endNanos >= 0 || stopping.getAsBoolean()) {
          // A step is retried after this code too, but not for ever: the job holds history.
          throw ErrorCode.CONFLICT.error(
              "can't read the history of former group " + groupId + ": " + cause.getMessage(), e);
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private CompletionStage<RevertRows> call(RevertRead read, int failed) {
    List<String> members =
        Memberships.group(feed.require(), read.getGroupId())
            .map(GroupRecord::getReplicasList)
            .orElseThrow(
                () ->
                    ErrorCode.REVISION_COMPACTED.error(
                        "former group " + read.getGroupId() + " was removed"));
    String member = members.get(Math.floorMod(failed, members.size()));
    return member.equals(nodeId)
        ? local.read(read).toCompletableFuture().orTimeout(CALL_MS, TimeUnit.MILLISECONDS)
        : peers.call(member, Methods.REVERTS_READ, read, CALL_MS);
  }
}
