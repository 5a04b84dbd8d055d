package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.util.NamedThreadFactory;
import com.google.protobuf.Message;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.data.raft.CopyPace;
import io.quorate.storage.data.raft.transport.PeerListener;
import io.quorate.storage.data.raft.transport.RequestHandler;
import io.quorate.storage.data.raft.transport.ServerStream;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches requests from peers to JRaft's processors.
 *
 * <p>AppendEntries requests and heartbeats, nearly all of the traffic, run on the event loop of the
 * peer's stream, which keeps their order. JRaft only buffers them for its log thread, which costs
 * less than a hand-off. (JRaft would use a thread per group and peer.) Other requests may wait for
 * disk or network and go to the shared workers. InstallSnapshot has its own pool: each request
 * holds a thread until the snapshot is copied. So do votes, which hold one during a sync. JRaft's
 * CLI requests, which change membership without authorization, have no processor here.
 */
final class RequestProcessors implements PeerListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RequestProcessors.class);
  private static final int WORKERS = 8;

  /** The votes of so many groups can share a sync. */
  private static final int VOTE_THREADS = 256;

  private static final int MAX_WAITING_REQUESTS = 16_384;

  private final Map<RaftMessage, RpcProcessor<?>> processors = new EnumMap<>(RaftMessage.class);
  private final ConnectionClosedEventListener closedListener;
  private final ThreadPoolExecutor workers = pool("raft-requests-", WORKERS);
  private final ThreadPoolExecutor voters = pool("raft-votes-", VOTE_THREADS);
  // They have a short timeout, and must not queue behind the votes.
  private final ThreadPoolExecutor preVoters = pool("raft-pre-votes-", WORKERS);
  private final ThreadPoolExecutor installers = pool("raft-installs-", WORKERS);
  // Downloads of data groups can take hours, and the catalog must not wait for them.
  private final ThreadPoolExecutor metaInstallers = pool("raft-meta-installs-", WORKERS);
  private final Set<ReplicatorGroup> groups = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> queuedSnapshots = new ConcurrentHashMap<>();
  private final Consumer<String> gone;
  private final CopyPace pace;
  private final Copier copier;

  /**
   * @param gone receives the id of a node whose process ended; must not block
   */
  RequestProcessors(Consumer<String> gone, CopyPace pace, Copier copier) {
    this.pace = pace;
    this.copier = copier;
    this.gone = gone;
    AppendEntriesRequestProcessor appendEntries = new AppendEntriesRequestProcessor(workers);
    closedListener = appendEntries;
    processors.put(RaftMessage.APPEND_ENTRIES, appendEntries);
    processors.put(RaftMessage.PING, new PingRequestProcessor(workers));
    processors.put(RaftMessage.REQUEST_VOTE, new RequestVoteRequestProcessor(workers));
    processors.put(RaftMessage.INSTALL_SNAPSHOT, new InstallSnapshotRequestProcessor(workers));
    processors.put(RaftMessage.GET_FILE, new GetFileRequestProcessor(workers));
    processors.put(RaftMessage.TIMEOUT_NOW, new TimeoutNowRequestProcessor(workers));
    processors.put(RaftMessage.READ_INDEX, new ReadIndexRequestProcessor(workers));
  }

  private static ThreadPoolExecutor pool(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            30,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_REQUESTS),
            new NamedThreadFactory(name, true));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  Executor voteThreads() {
    return voters;
  }

  void add(ReplicatorGroup group) {
    groups.add(group);
  }

  void remove(ReplicatorGroup group) {
    groups.remove(group);
  }

  @Override
  public RequestHandler accepted(ServerStream stream) {
    return new PeerConnection(stream, this);
  }

  /** Has leaders start replicators that had no stream. That takes locks, so a worker does it. */
  @Override
  public void connected(String nodeId) {
    for (ReplicatorGroup group : groups) {
      try {
        workers.execute(() -> group.checkReplicator(PeerIds.of(nodeId), true));
      } catch (RejectedExecutionException e) {
        // Shutting down, or flooded with requests: a leader's step-down timer checks as well.
        LOG.debug("can't notify a group that node {} is connected", nodeId, e);
      }
    }
  }

  @Override
  public void gone(String nodeId) {
    gone.accept(nodeId);
  }

  /**
   * Runs a request inline or on a worker; it replies through the context.
   *
   * @throws RejectedExecutionException when the queue is full
   */
  void handle(RaftMessage type, Message request, RpcContext context) {
    @SuppressWarnings("unchecked")
    RpcProcessor<Message> processor = (RpcProcessor<Message>) processors.get(type);
    if (processor == null) {
      throw new IllegalStateException("no processor for " + type);
    }
    if (type == RaftMessage.APPEND_ENTRIES) {
      processor.handleRequest(context, request);
    } else if (request instanceof GetFileRequest file
        && pace.throttlesSnapshotsFor(context.getRemoteAddress())) {
      int bytes = (int) Math.min(file.getCount(), Integer.MAX_VALUE);
      copier.execute(
          context.getRemoteAddress(), () -> processor.handleRequest(context, request), bytes);
    } else if (request instanceof InstallSnapshotRequest install) {
      queueSnapshot(install.getGroupId(), () -> processor.handleRequest(context, request));
    } else if (request instanceof RequestVoteRequest vote) {
      (vote.getPreVote() ? preVoters : voters)
          .execute(() -> processor.handleRequest(context, request));
    } else {
      workers.execute(() -> processor.handleRequest(context, request));
    }
  }

  private void queueSnapshot(String groupId, Runnable install) {
    queuedSnapshots.merge(groupId, 1, Integer::sum);
    try {
      (groupId.equals(CatalogKeys.GROUP) ? metaInstallers : installers)
          .execute(() -> {
            dequeueSnapshot(groupId);
            install.run();
          });
    } catch (RejectedExecutionException e) {
      dequeueSnapshot(groupId);
      throw e;
    }
  }

  private void dequeueSnapshot(String groupId) {
    queuedSnapshots.computeIfPresent(groupId, (id, count) -> count == 1 ? null : count - 1);
  }

  /** Whether a group's InstallSnapshot request waits for the downloads of other groups. */
  boolean isSnapshotQueued(String groupId) {
    return queuedSnapshots.containsKey(groupId);
  }

  /** Notifies JRaft that a peer's stream has closed, so that it drops the pending replies. */
  void closed(String peer, Connection connection) {
    closedListener.onClosed(peer, connection);
  }

  @Override
  public void close() {
    workers.shutdown();
    voters.shutdown();
    preVoters.shutdown();
    installers.shutdown();
    metaInstallers.shutdown();
  }
}
