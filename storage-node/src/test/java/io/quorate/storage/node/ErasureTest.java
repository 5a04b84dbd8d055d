package io.quorate.storage.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.Await;
import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.StoredHolds;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Searches all files of all nodes for purged values. The values are random, so LZ4 stores them
 * unchanged; the searches before the erasure show that for each kind of file.
 */
@SlowTest
@Tag(Suite.BACKUP)
class ErasureTest {
  private static final String DEADLINE = "QUORATE_ERASURE_DEADLINE_MS";
  private static final long DEADLINE_MS = 40_000;
  private static final long PATIENCE_MS = 60_000;

  private final Random random = new Random(1);
  private final String secret = randomText(64);
  private final String largeSecret = randomText(20_000);
  private final String tenantValue = randomText(64);
  private final String passwordHash = new BigInteger(300, random).toString(36);
  private final List<String> purged = List.of(secret, largeSecret, tenantValue, passwordHash);
  @TempDir Path directory;
  private TestCluster cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void purgedDataLeavesAllNodesWithinTheDeadline() {
    cluster = newCluster(3).archiving().with(DEADLINE, DEADLINE_MS);
    cluster.startAndAwaitReady();
    // Lets the first round of meta pass, which would also erase the tenant's records.
    Await.until(() -> state("meta").filter(state -> state.finishedIndex() > 0).isPresent(), 60);
    for (String nodeId : cluster.runningNodes()) {
      Await.until(() -> gauge(nodeId, "quorate_erasure_pending_seconds") == 0, 60);
    }
    int neighbour = createTenant("neighbour", "other");
    long earlier = put(neighbour, "key", "earlier");
    put(neighbour, "key", "later");
    int owner = plant();
    String absent = cluster.leaderOf("g1");
    cluster.stop(absent);

    long purgedMs = MonotonicClock.nowMs();
    purge(owner);

    for (String nodeId : cluster.runningNodes()) {
      assertPlanted(nodeId);
    }
    String restarted = cluster.runningNodes().get(0);
    cluster.stop(restarted);
    cluster.start(restarted);
    for (String nodeId : cluster.runningNodes()) {
      awaitErased(nodeId, purgedMs + DEADLINE_MS - MonotonicClock.nowMs());
    }
    assertPlanted(absent);
    // The other nodes take their turns by this report.
    StatusRequest poll = StatusRequest.newBuilder().setErasuresOnly(true).setDiskOnly(true).build();
    Await.until(
        () ->
            cluster
                    .call(restarted, Methods.NODE_STATUS, poll)
                    .getErasures()
                    .getReplicasOrThrow("g1")
                    .getErasedRound()
                > 0,
        60);
    cluster.start(absent);
    awaitErased(absent, DEADLINE_MS);
    assertThat(cluster.group(absent, "g1").orElseThrow().replica().copiedBytes()).isPositive();

    cluster.stopAll();
    cluster.startAndAwaitReady();
    assertThat(read(neighbour, earlier)).isEqualTo("earlier");
    assertThat(read(owner, put(owner, "other", "value"))).isEqualTo("harmless");
  }

  @Test
  void aHoldIsReportedAndOnlyDelaysTheErasureOfEarlierPurges() {
    cluster = newCluster(1);
    cluster.startAndAwaitReady();
    purge(plant());
    assertThat(state("g1")).as("records no purges yet, as after an upgrade").isEmpty();
    changeHolds(StoredHolds.hold(9, new StoredHolds.HeldRevision(1, Long.MAX_VALUE, 0)));
    assertPlanted("n1");
    cluster.stopAll();

    cluster.with(DEADLINE, 10_000).startAndAwaitReady();

    Await.until(() -> overdue().contains("holds the history"), 60);
    cluster.stopAll();
    cluster.startAndAwaitReady();
    Await.until(() -> overdue().contains("group g1"), 3);
    assertThat(filesWith("n1", List.of(secret))).isNotEmpty();
    assertThat(gauge("n1", "quorate_erasure_overdue_seconds")).isPositive();
    changeHolds(StoredHolds.release(9));
    awaitErased("n1", PATIENCE_MS);
    Await.until(() -> overdue().isEmpty(), 60);
  }

  @Test
  void purgedKeysLeaveTheFilesAndTheTenantsOtherKeysKeepTheirHistory() {
    cluster = newCluster(1).archiving().with(DEADLINE, 10_000);
    cluster.startAndAwaitReady();
    int owner = plant();
    long leaked = put(owner, "key", secret);
    long earlier = put(owner, "other", "earlier");
    put(owner, "other", "later");
    put(owner, "key", "harmless");
    List<String> secrets = List.of(secret, largeSecret);
    assertThat(filesWith("n1", secrets)).isNotEmpty();

    write(epoch -> Operation.Revise.purge(owner, 0, epoch, KeptNames.ofKey(bytes("key"))));
    write(epoch -> Operation.Revise.purge(owner, 0, epoch, KeptNames.ofPrefix(bytes("la"))));

    TestCluster.eventually(
        PATIENCE_MS, "erasure", () -> assertThat(filesWith("n1", secrets)).isEqualTo(List.of()));
    cluster.stopAll();
    cluster.startAndAwaitReady();
    try (StateView view = leader("g1").machine().view().redacted()) {
      assertThat(view.get(StoreKeys.of(owner, 0, bytes("key")), leaked).isPurged()).isTrue();
      assertThat(view.get(StoreKeys.of(owner, 0, bytes("other")), earlier).value())
          .isEqualTo(bytes("earlier"));
    }
  }

  private TestCluster newCluster(int nodes) {
    // The small log limit makes snapshots incremental.
    return new TestCluster(directory, "dev", nodes, 1)
        .patient()
        .with("QUORATE_RAFT_HISTORY_MS", TimeUnit.DAYS.toMillis(7))
        .with("QUORATE_RAFT_SNAPSHOT_LOG_BYTES", 1 << 20);
  }

  /**
   * Writes the values, also into a stored response and snapshots, and returns the secret's tenant.
   */
  private int plant() {
    int owner = createTenant("owner", "other");
    put(createTenant("gone", passwordHash), "key", tenantValue);
    put(owner, "key", secret);
    snapshot();
    put(owner, "large", largeSecret);
    Txn get = new Txn(List.of(), List.of(new TxnStep.Get(bytes("key"), false)), List.of());
    write(epoch ->
        new Operation.Idempotent(
            new RequestId(1, 2), 3, new Operation.Transact(owner, 0, epoch, get)));
    put(owner, "key", "harmless");
    put(owner, "large", "harmless");
    snapshot();
    return owner;
  }

  private void purge(int owner) {
    write(epoch -> new Operation.Revise(owner, 0, epoch, Operation.Revise.Action.COMPACT, 0));
    ClusterOperator operator = new ClusterOperator(cluster);
    operator.change(
        CatalogChange.newBuilder()
            .setDeleteTenant(DeleteTenantRequest.newBuilder().setName("gone")));
    Await.until(
        () ->
            operator.catalog().getTenantsList().stream()
                .noneMatch(tenant -> tenant.getName().equals("gone")),
        60);
  }

  private void assertPlanted(String nodeId) {
    for (String value : purged) {
      assertThat(filesWith(nodeId, List.of(value)).toString())
          .contains(".wal", "/archive/", "/increments/", "/snapshot/", "/state/");
    }
  }

  private void awaitErased(String nodeId, long timeoutMs) {
    TestCluster.eventually(
        timeoutMs,
        "erasure on " + nodeId,
        () -> assertThat(filesWith(nodeId, purged)).isEqualTo(List.of()));
  }

  private List<Path> filesWith(String nodeId, List<String> values) {
    // The search begins again if a file is renamed or deleted under it.
    return TestCluster.eventually(
        PATIENCE_MS,
        "search",
        () -> {
          List<Path> found = new ArrayList<>();
          try (Stream<Path> tree = Files.walk(cluster.directoryOf(nodeId))) {
            for (Path file : tree.filter(path -> !Files.isDirectory(path)).toList()) {
              String content = Files.readString(file, ISO_8859_1);
              if (values.stream().anyMatch(value -> content.contains(value.substring(16, 40)))) {
                found.add(directory.relativize(file));
              }
            }
          }
          return found;
        });
  }

  private double gauge(String nodeId, String name) {
    URI metrics = URI.create("http://127.0.0.1:" + cluster.metricsPortOf(nodeId) + "/metrics");
    try (InputStream in = metrics.toURL().openStream()) {
      String line =
          new String(in.readAllBytes(), ISO_8859_1)
              .lines()
              .filter(one -> one.startsWith(name))
              .findFirst()
              .orElseThrow();
      return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String overdue() {
    return cluster.status("n1").getFindingsList().stream()
        .filter(finding -> finding.getCode().equals("erasure_overdue"))
        .map(finding -> finding.getMessage())
        .collect(Collectors.joining());
  }

  private void snapshot() {
    for (String groupId : List.of("meta", "g1")) {
      long index = leader(groupId).machine().appliedIndex();
      for (String nodeId : cluster.runningNodes()) {
        Group group = cluster.group(nodeId, groupId).orElseThrow();
        Await.until(() -> group.machine().appliedIndex() >= index);
        var _ =
            TestCluster.eventually(
                PATIENCE_MS,
                "snapshot",
                () -> group.replica().snapshot().toCompletableFuture().get());
      }
    }
  }

  private int createTenant(String name, String hash) {
    CreateTenantRequest.Builder request =
        CreateTenantRequest.newBuilder().setName(name).setShards(1);
    request.getOwnerBuilder().setUsername("ada").setPasswordHash("$argon2id$" + hash);
    return new ClusterOperator(cluster)
        .change(CatalogChange.newBuilder().setCreateTenant(request))
        .getTenant()
        .getTenantId();
  }

  private long put(int tenantId, String key, String value) {
    return ((Outcome.Written)
            write(epoch ->
                new Operation.Put(tenantId, 0, epoch, Condition.ALWAYS, bytes(key), bytes(value))))
        .modRevision();
  }

  private Outcome write(LongFunction<Operation> atEpoch) {
    return TestCluster.eventually(
        PATIENCE_MS,
        "write",
        () -> {
          Outcome outcome =
              ((CommandResult.Data)
                      propose(new Command.Data(atEpoch.apply(cluster.catalog().getEpoch()))))
                  .outcome();
          assertThat(outcome).isNotInstanceOf(Outcome.Refused.class);
          return outcome;
        });
  }

  private void changeHolds(Command.Mutation change) {
    TestCluster.eventually(
        PATIENCE_MS, "hold", () -> propose(new Command.CatalogUpdate(List.of(), List.of(change))));
  }

  private CommandResult propose(Command command) {
    return leader("g1").propose(command).toCompletableFuture().join();
  }

  private String read(int tenantId, long revision) {
    try (StateView view = leader("g1").machine().view()) {
      return new String(
          view.get(StoreKeys.of(tenantId, 0, bytes("key")), revision).value(), ISO_8859_1);
    }
  }

  private Optional<ErasureState> state(String groupId) {
    try (StateView view = leader(groupId).machine().view()) {
      return ErasureState.of(view.get(ErasureState.storeKey(), view.position().revision()));
    }
  }

  private Group leader(String groupId) {
    return cluster.group(cluster.leaderOf(groupId), groupId).orElseThrow();
  }

  private String randomText(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
