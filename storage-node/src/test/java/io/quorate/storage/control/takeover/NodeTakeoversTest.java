package io.quorate.storage.control.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Takeover;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.background.backup.files.BackupFiles;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.takeover.ClusterFiles;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a node of the cluster "a" starts, by what its store does and what its disk has. */
final class NodeTakeoversTest {
  private static final Duration NO_LIMIT = Duration.ofHours(1);
  private static final String REQUEST = "a.watch.3f9a1c52-7b1e-4c8a-9d26-5e0f4a7b8c91";
  private static final Takeover TAKEOVER =
      Takeover.newBuilder().setClusterId("a").setSuccessorId("b").setAtMs(7).build();
  private static final Groups NO_GROUPS =
      new Groups() {
        @Override
        public Optional<Group> serving(String groupId) {
          return Optional.empty();
        }

        @Override
        public String whyNotServing(String groupId) {
          return "the node has no replicas";
        }
      };

  private final MasterKeySource keys = MasterKeySource.text(MasterKeys.newKey());
  private final CatalogFeed feed = new CatalogFeed();
  private final CompletableFuture<Boolean> asked = new CompletableFuture<>();
  private final CompletableFuture<Boolean> responds = new CompletableFuture<>();
  private final List<NodeTakeovers> nodes = new ArrayList<>();

  private volatile boolean rejectsWrites;
  @TempDir Path data;
  @TempDir Path backups;

  @AfterEach
  void stop() {
    nodes.forEach(NodeTakeovers::stop);
    responds.cancel(false);
  }

  @Test
  void aNodeAcceptsNoWriteWhileItWaitsForASlowStore() throws Exception {
    records().write(TAKEOVER);
    Fence fence = start(NO_LIMIT);
    assertThat(asked.get(20, TimeUnit.SECONDS)).isTrue();
    assertThat(fence.refusal()).extracting(Outcome.Refused::code).isEqualTo(ErrorCode.UNAVAILABLE);

    responds.complete(true);

    await(fence::isReplaced);
    assertThat(fence.isDraining()).as("has writes to archive").isFalse();
  }

  @Test
  void aHangingStoreDelaysTheStartOnlyUntilTheLimitAndItsLateAnswerCounts() throws Exception {
    records().write(TAKEOVER);
    Fence fence = start(Duration.ofMillis(50));
    await(() -> asked.isDone() && fence.refusal() == null);

    responds.complete(true);

    await(fence::isReplaced);
  }

  @Test
  void aStoreWhoseClientFailsDoesNotDelayTheStart() throws Exception {
    responds.completeExceptionally(new IllegalStateException("backup.s3.ca can't be used"));

    Fence fence = start(NO_LIMIT);

    await(() -> fence.refusal() == null);
  }

  @Test
  void anUndoneTakeoverInTheStoreDoesNotDelayTheStart() throws Exception {
    records().write(TAKEOVER);
    CatalogView.Builder view = view();
    view.getClusterBuilder().addTakeovers(TAKEOVER.toBuilder().setUndone(true));
    feed.publish(view.build());
    responds.complete(true);

    Fence fence = start(NO_LIMIT);

    await(() -> fence.refusal() == null);
    await(() -> records().successors().equals(Map.of("b", List.of("a"))));
  }

  @Test
  void theFileOfAnEarlierClusterOnThisDiskStopsNobody() {
    Takeover foreign = TAKEOVER.toBuilder().setClusterId("earlier").setKeyId("k").build();
    new TakeoverFile(data).saveIfChanged(() -> List.of(foreign));
    NodeTakeovers node = new NodeTakeovers(data, () -> "", feed, false);
    nodes.add(node);

    feed.publish(view().build());
    node.save();

    assertThat(node.fence().isReplaced()).isFalse();
    assertThat(new TakeoverFile(data).read()).isEmpty();
  }

  @Test
  void aNodeWithoutALeaderRepliesToALivenessRequest() throws Exception {
    Files.createFile(Files.createDirectory(backups.resolve(Takeovers.DIRECTORY)).resolve(REQUEST));
    assertThat(records().inboxOf("a").requests()).containsExactly(REQUEST);
    responds.complete(true);

    var _ = start(NO_LIMIT);

    await(() -> records().inboxOf("a").requests().isEmpty());
  }

  @Test
  void aReplyThatTheStoreRejectsIsAFinding() throws Exception {
    Files.createFile(Files.createDirectory(backups.resolve(Takeovers.DIRECTORY)).resolve(REQUEST));
    rejectsWrites = true;
    responds.complete(true);

    var _ = start(NO_LIMIT);

    await(() -> !nodes.getFirst().findings().isEmpty());
    assertThat(nodes.getFirst().findings().getFirst().getCode())
        .isEqualTo("backup_liveness_failed");
    rejectsWrites = false;
    await(() -> nodes.getFirst().findings().isEmpty());
  }

  private static CatalogView.Builder view() {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(1);
    view.getClusterBuilder().setClusterId("a");
    return view;
  }

  private ClusterFiles records() {
    return new ClusterFiles(new BackupStore(new DirectoryFiles(backups), keys));
  }

  /** Starts a node whose listings of the store wait for {@link #responds}. */
  private Fence start(Duration firstCheckLimit) {
    BackupFiles directory = new DirectoryFiles(backups);
    BackupFiles slow =
        (BackupFiles)
            Proxy.newProxyInstance(
                BackupFiles.class.getClassLoader(),
                new Class<?>[] {BackupFiles.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("list")) {
                    asked.complete(true);
                    var _ = responds.join();
                  } else if (method.getName().equals("create") && rejectsWrites) {
                    throw new AccessDeniedException("the store");
                  }
                  try {
                    return method.invoke(directory, arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getTargetException();
                  }
                });
    NodeTakeovers node =
        new NodeTakeovers(data, () -> "a", feed, false, firstCheckLimit, groups -> true);
    nodes.add(node);
    CatalogService catalog =
        new CatalogService(
            feed,
            NO_GROUPS,
            () -> {
              throw new AssertionError("no change is decided");
            });
    node.start(new BackupStore(slow, keys), catalog, NO_GROUPS, () -> 0, () -> 0);
    return node.fence();
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(15);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - endNanos).as("the time after the deadline").isNegative();
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }
}
