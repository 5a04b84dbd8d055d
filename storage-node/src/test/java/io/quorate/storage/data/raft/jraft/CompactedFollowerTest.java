package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.ThreadId;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower needs entries that its leader truncates. */
@SlowTest
@Tag(Suite.RAFT)
class CompactedFollowerTest {
  @TempDir Path directory;

  @Test
  void aDownloadThatWaitsForOtherGroupsIsNoStall() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          RaftReplica follower = run.follower().replica();
          run.isolate(run.follower());
          run.writeAndSnapshot();
          run.writeAndSnapshot();
          CompletableFuture<Void> otherDownloads = new CompletableFuture<>();
          AtomicInteger requests = new AtomicInteger();
          try {
            occupyInstallers(run, otherDownloads);
            run.group().network.heal();
            run.group()
                .network
                .tap((route, request) -> {
                  if (request instanceof InstallSnapshotRequest) {
                    requests.incrementAndGet();
                  }
                });

            // Longer than the follower's limit for a stall, and than two idle timeouts.
            run.group().serveUntil(follower::isStalled, 8_000);

            assertThat(follower.isStalled()).isFalse();
            run.awaitInTerm(follower::isDownloading);
            assertThat(requests.get()).isLessThanOrEqualTo(1);
          } finally {
            otherDownloads.complete(null);
          }
          run.group().settle();
        });
  }

  /** Each request holds a thread until the future completes. */
  private static void occupyInstallers(DirectedRun run, CompletableFuture<Void> end) {
    InstallSnapshotRequest request =
        InstallSnapshotRequest.newBuilder()
            .setGroupId("other")
            .setServerId(PeerIds.of(run.leader().id).toString())
            .setPeerId(PeerIds.of(run.follower().id).toString())
            .setTerm(1)
            .setUri("")
            .setMeta(SnapshotMeta.newBuilder().setLastIncludedIndex(1).setLastIncludedTerm(1))
            .build();
    RpcContext context = proxy(RpcContext.class, (self, method, arguments) -> end.join());
    RequestProcessors processors = run.group().network.processors(run.follower().id);
    for (int i = 0; i < 8; i++) {
      processors.handle(RaftMessage.INSTALL_SNAPSHOT, request, context);
    }
  }

  @Test
  void aLeaderSurvivesTheTruncationOfAnEntryThatItIsReading() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          RaftReplica leader = run.leader().replica();
          run.isolate(run.follower());
          run.writeAndSnapshot();
          run.commitWrite();
          long snapshotIndex = leader.status().snapshotIndex();
          AtomicBoolean isTruncated = new AtomicBoolean();
          beforeReplicatorReads(
              run.leader(),
              index -> {
                if (index <= snapshotIndex && !isTruncated.get()) {
                  leader.snapshot().toCompletableFuture().join();
                  Await.until(() -> leader.status().logFirstIndex() > index);
                  isTruncated.set(true);
                }
              });

          run.group().settle();

          DirectedRun.require(isTruncated.get());
          run.group().finish();
        });
  }

  /** A leader resends from the start if the follower's first acknowledgements were late or lost. */
  @Test
  void aFollowerSurvivesAResendOfTheEntriesThatItHasTruncated() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          RaftReplica follower = run.follower().replica();
          for (int snapshots = 0; snapshots < 2; snapshots++) {
            run.commitWrite();
            long last = run.leader().replica().status().logLastIndex();
            run.awaitInTerm(() -> follower.status().appliedIndex() == last);
            follower.snapshot().toCompletableFuture().join();
          }
          run.awaitInTerm(() -> follower.status().logFirstIndex() > 1);
          run.isolate(run.follower());
          run.commitWrite();
          ReplicaNode leader = run.leader().raftNode();
          ThreadId id =
              PrivateField.REPLICATORS.of(leader).getReplicator(PeerIds.of(run.follower().id));
          PrivateField.NEXT_INDEX.set((Replicator) id.lock(), 1L);
          id.unlock();

          run.group().settle();

          run.group().finish();
        });
  }

  /** Runs the action after JRaft has checked that the log has the entry. */
  private static void beforeReplicatorReads(HostileNode node, LongConsumer action) {
    LogManager log = PrivateField.LOG.of(node.raftNode());
    try {
      Field field = LogManagerImpl.class.getDeclaredField("logStorage");
      field.setAccessible(true);
      Object storage = field.get(log);
      InvocationHandler handler =
          (self, method, arguments) -> {
            if (method.getName().equals("getEntry")
                && StackWalker.getInstance()
                    .walk(all -> all.anyMatch(at -> at.getMethodName().equals("prepareEntry")))) {
              action.accept((Long) arguments[0]);
            }
            return method.invoke(storage, arguments);
          };
      field.set(log, proxy(LogStorage.class, handler));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of JRaft has another log manager", e);
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
