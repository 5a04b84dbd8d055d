package io.quorate.storage.control.job.revert;

import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertRows;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.LeaderCalls;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Sends the reads of reverts to the leaders of former owners. Blocks; thread-safe. */
public final class RevertCalls implements RevertHistory.Remote {
  private static final long CALL_MS = 5_000;

  /** Outlasts an election, so that a large revert does not start its phase again for one. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(6);

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final LeaderCalls<RevertRead, RevertRows> leaders;
  private final CatalogFeed feed;
  private final BooleanSupplier stopping;

  public RevertCalls(
      String nodeId,
      RevertService local,
      PeerCalls peers,
      CatalogFeed feed,
      BooleanSupplier stopping) {
    this.leaders = new LeaderCalls<>(nodeId, peers, feed, Methods.REVERTS_READ, local::read);
    this.feed = feed;
    this.stopping = stopping;
  }

  @Override
  public RevertRows read(RevertRead read) {
    String groupId = read.getGroupId();
    long endNanos = System.nanoTime() + RETRY_NANOS;
    while (true) {
      if (Memberships.group(feed.require(), groupId).isEmpty()) {
        throw ErrorCode.REVISION_COMPACTED.error("former group " + groupId + " was removed");
      }
      try {
        return leaders.call(groupId, read, CALL_MS).toCompletableFuture().join();
      } catch (CompletionException e) {
        Throwable cause = GrpcFailure.unwrap(e);
        if (cause instanceof QuorateException known
            && known.code() == ErrorCode.REVISION_COMPACTED) {
          throw known.code().error("former group " + groupId + ": " + known.detail(), e);
        }
        if (System.nanoTime() - endNanos >= 0 || stopping.getAsBoolean()) {
          // A step is retried after this code too, but not for ever: the job holds history.
          throw ErrorCode.CONFLICT.error(
              "can't read the history of former group " + groupId + ": " + cause.getMessage(), e);
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
