package io.quorate.system.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.client.BulkWrite;
import io.quorate.client.KeyValue;
import io.quorate.client.Operations;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RecentChanges;
import io.quorate.client.ScanRequest;
import io.quorate.client.Transaction;
import io.quorate.client.TransactionResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchRequest;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.CreateGroupBackup;
import io.quorate.client.admin.BackupRequests.DeleteBackup;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.CancelJob;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.system.move.Moves;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores in place, reverts, pushes and large deletions of a tenant in three groups, with kills
 * and cancellations. Transactions, scans and atomic watches must see all keys with one value, or
 * none, and another tenant must get no error. {@code -Dlarge.keys=N} sets the number of keys.
 */
@SlowTest
@Tag(Suite.BACKUP)
final class LargeChangesIT {
  private static final int KEYS =
      Integer.getInteger("large.keys", Limits.MAX_TXN_RANGE_KEYS + 1_000);
  private static final byte[] PREFIX = "k/".getBytes(UTF_8);

  private static DevCluster cluster;
  private static Moves jobs;
  private static QuorateClient neighbour;

  private final Set<String> mixtures = new ConcurrentSkipListSet<>();
  private final List<Thread> readers = new ArrayList<>();
  private volatile boolean isOver;
  private int keys = KEYS;
  private String tenant;
  private QuorateClient owner;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        DevCluster.start("large-changes", new DevCluster.Options(3, Map.of()).forBusyMachine());
    jobs = new Moves(cluster.client("system"));
    neighbour = cluster.client("default");
  }

  @AfterAll
  static void stop() {
    neighbour.close();
    jobs.close();
    cluster.close();
  }

  @BeforeEach
  void createTenant() throws Exception {
    tenant = "large-" + UUID.randomUUID().toString().substring(0, 8);
    ObjectNode body = Json.object().put("name", tenant).put("shards", 4);
    body.putObject("owner").put("username", "admin").put("password", cluster.password());
    cluster.admin().send("POST", "/admin/v1/tenants", body.toString()).expect(201);
    owner = Await.value("the owner signs in", Await.PATIENCE, () -> cluster.client(tenant));
    assertThat(Set.copyOf(jobs.owners(tenant))).hasSize(3);
  }

  @AfterEach
  void endReaders() throws InterruptedException {
    isOver = true;
    for (Thread reader : readers) {
      reader.join();
    }
    owner.close();
    assertThat(mixtures).isEmpty();
  }

  @Test
  void aRestoreSurvivesAKillAndACancellation() throws Exception {
    fill('a');
    String backup = backUp(tenant);
    fill('b');
    startReaders();

    JobInfo cancelled = restore(backup);
    awaitPause(cancelled);
    var _ = jobs.staff().admin().call(new CancelJob(cancelled.jobId()));
    assertThat(settledState()).isEqualTo(jobs.awaitEnd(cancelled).state().equals("ok") ? "a" : "b");

    fillUnobserved();
    JobInfo killed = restore(backup);
    killAndRestart(awaitPause(killed));
    jobs.awaitOk(killed);
    assertThat(settledState()).isEqualTo("a");
  }

  @Test
  void aLargeDeletionAndItsUndoAreOneStepEach() throws Exception {
    fill('a');
    startReaders();

    assertThat(owner.kv().deletePrefix(PREFIX)).isEqualTo(keys);
    assertThat(settledState()).isEmpty();

    RecentChanges.Item newest =
        owner.browse().changes(PREFIX).findFirst().orElseThrow().items().getFirst();
    JobInfo revert =
        owner.admin().call(new StartRevert(PREFIX, null, newest.time().toString(), false)).job();
    killAndRestart(awaitPause(revert));
    jobs.awaitOk(revert);
    assertThat(settledState()).isEqualTo("a");
  }

  @Test
  void aRetryOfALargeDeletionKeepsALaterWrite() throws Exception {
    fill('a');
    HttpRequest deletion =
        HttpRequest.newBuilder(cluster.url().resolve("/v1/kv?prefix=k/&confirm=k/"))
            .header("Authorization", "Bearer " + owner.auth().accessToken())
            .header("Idempotency-Key", UUID.randomUUID().toString())
            .DELETE()
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      String first = http.send(deletion, BodyHandlers.ofString()).body();
      owner.kv().put(key(0), new byte[1]);

      assertThat(http.send(deletion, BodyHandlers.ofString()).body())
          .isEqualTo(first)
          .isEqualTo("{\"deleted\":" + keys + "}");
    }
    assertThat(owner.kv().get(key(0))).isPresent();
  }

  @Test
  void aPushIsOneTransactionAcrossAKill(@TempDir Path files) throws Exception {
    keys = Limits.MAX_WIDE_OPERATIONS;
    fill('a');
    startReaders();
    ServerProcess leader = cluster.node(cluster.admin().dataGroups().getFirst().leader());

    push('b', files);
    assertThat(settledState()).isEqualTo("b");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> pushed = threads.submit(() -> push('c', files));
      killAndRestart(leader);
      pushed.get();
    }
    assertThat(settledState()).isEqualTo("c");
  }

  private String push(char letter, Path files) throws IOException {
    String settings =
        IntStream.range(0, keys)
            .mapToObj(i -> String.format(Locale.ROOT, "%07d=%s\n", i, letter))
            .collect(Collectors.joining());
    Path file = Files.writeString(files.resolve("k.properties"), settings);
    return Cli.runInProcess(
            Map.of(
                "HOME",
                files.toString(),
                "QUORATE_URL",
                cluster.url().toString(),
                "QUORATE_TOKEN",
                owner.auth().accessToken()),
            new byte[0],
            List.of("kv", "push", file.toString(), "--prefix", "k/", "--yes", "--timeout", "120"))
        .orFail()
        .out();
  }

  @Test
  void aGroupsRestoreIsOneStepForEachTenant() throws Exception {
    String group = jobs.owners(tenant).getFirst();
    jobs.move(tenant, group);
    fill('a');
    String backup = backupOf(jobs.staff().admin().call(new CreateGroupBackup(group, null)));
    fill('b');
    // The restore covers the neighbour too.
    startOwnReaders();

    JobInfo restore =
        jobs.staff().admin().call(new RestoreInPlace(backup, group, null, null, "low"));
    killAndRestart(awaitPause(restore));
    jobs.awaitOk(restore);
    assertThat(settledState()).isEqualTo("a");
  }

  /** Prints how long a reader waits. */
  @Test
  void eachPauseEndsByItself() throws Exception {
    fill('a');
    String backup = backUp(tenant);
    fill('b');

    measure(
        "restore",
        () -> jobs.awaitOk(owner.admin().call(new RestoreInPlace(backup, tenant, null, null))));
    String before = owner.kv().scan(ScanRequest.prefix(PREFIX)).position();
    measure("deletion", () -> owner.kv().deletePrefix(PREFIX));
    assertThat(settledState()).isEmpty();
    measure(
        "revert",
        () -> jobs.awaitOk(owner.admin().call(new StartRevert(PREFIX, null, before, false)).job()));
    assertThat(settledState()).isEqualTo("a");
  }

  private void measure(String name, Callable<?> change) throws Exception {
    long longestNanos = 0;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<?> changed = threads.submit(change);
      while (!changed.isDone()) {
        long startNanos = System.nanoTime();
        var _ = owner.kv().get(key(0));
        longestNanos = Math.max(longestNanos, System.nanoTime() - startNanos);
      }
      changed.get();
    }
    System.out.printf(
        Locale.ROOT, "%s of %,d keys: a get waited %,d ms%n", name, keys, longestNanos / 1_000_000);
  }

  @Test
  void anOwnerRestoresLeasesFromTheClustersBackup() throws Exception {
    long lease = owner.leases().grant(Duration.ofDays(30));
    owner.kv().put("token", new byte[] {1}, PutOptions.DEFAULT.endsWith(lease));
    String backup = backUp("system");
    owner.leases().revoke(lease);

    assertThat(owner.admin().call(new ListBackups()))
        .singleElement()
        .matches(part -> part.tenants().size() == 1);
    assertThatThrownBy(() -> owner.admin().call(new DeleteBackup(backup)))
        .hasMessageContaining("whole cluster");
    jobs.awaitOk(owner.admin().call(new RestoreInPlace(backup, tenant, null, null)));

    assertThat(owner.kv().get("token").orElseThrow().end().leaseId()).isEqualTo(lease);
    assertThat(owner.leases().keepAlive(lease))
        .as("in all groups")
        .isEqualTo(Duration.ofDays(30).toMillis());
  }

  private static byte[] key(int number) {
    return String.format(Locale.ROOT, "k/%07d", number).getBytes(UTF_8);
  }

  private void fill(char letter) {
    byte[] value = String.valueOf(letter).repeat(8).getBytes(UTF_8);
    for (int next = 0; next < keys; ) {
      BulkWrite write = new BulkWrite();
      while (next < keys && write.hasRoomFor(key(next), value)) {
        write.put(key(next++), value);
      }
      owner.kv().bulk(write);
    }
  }

  /** A fill is not atomic. */
  private void fillUnobserved() throws InterruptedException {
    isOver = true;
    for (Thread reader : readers) {
      reader.join();
    }
    fill('b');
    startReaders();
  }

  private static String backUp(String of) throws InterruptedException {
    return backupOf(jobs.staff().admin().call(new CreateBackup(of)));
  }

  private static String backupOf(JobInfo job) throws InterruptedException {
    return jobs.awaitOk(job).target().substring("backup/".length());
  }

  private JobInfo restore(String backup) {
    return jobs.staff().admin().call(new RestoreInPlace(backup, tenant, null, null, "low"));
  }

  /** Returns a node that has paused the tenant. */
  private static ServerProcess awaitPause(JobInfo job) throws InterruptedException {
    Pattern line = Pattern.compile("tenant paused group=\\w+ job=" + job.jobId() + "\\b");
    return Await.value(
        "the tenant is paused",
        Await.PATIENCE,
        () -> {
          for (String id : cluster.nodeIds()) {
            if (line.matcher(Files.readString(cluster.node(id).log())).find()) {
              return cluster.node(id);
            }
          }
          throw new IOException("not yet");
        });
  }

  private static void killAndRestart(ServerProcess node) throws Exception {
    node.kill();
    node.restart();
    cluster.awaitServing();
  }

  private String settledState() throws InterruptedException {
    return Await.value("the tenant is served", Await.PATIENCE, this::scan);
  }

  private void serveNeighbour() {
    for (int i = 0; !isOver; i++) {
      try {
        neighbour.kv().put(key(i % 100), new byte[1]);
        var _ = neighbour.kv().get(key(i % 100)).orElseThrow();
      } catch (QuorateException | NoSuchElementException e) {
        mixtures.add("another tenant: " + e);
      }
    }
  }

  private void startReaders() {
    startOwnReaders();
    readers.add(Thread.ofPlatform().start(this::serveNeighbour));
  }

  private void startOwnReaders() {
    isOver = false;
    for (Supplier<String> read :
        List.<Supplier<String>>of(this::scan, this::transact, this::watch)) {
      readers.add(
          Thread.ofPlatform()
              .start(() -> {
                while (!isOver) {
                  try {
                    String state = read.get();
                    if (state.length() > 1) {
                      mixtures.add(state);
                    }
                  } catch (QuorateException e) {
                    // A pause, a kill and the end of a watch fail reads, which is no mixture.
                    LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                  }
                }
              }));
    }
  }

  /** The letter of all values, nothing if all keys are absent, or else a longer text. */
  private static String state(String reader, List<KeyValue> found, int expected) {
    String letters =
        found.stream()
            .map(row -> String.valueOf((char) row.requireValue()[0]))
            .distinct()
            .collect(Collectors.joining());
    return found.isEmpty() || (found.size() == expected && letters.length() == 1)
        ? letters
        : "%s: %s keys with %s".formatted(reader, found.size(), letters);
  }

  private String scan() {
    int count = Math.min(keys, 100);
    return state(
        "scan",
        owner.kv().scan(ScanRequest.range(key(keys - count), key(keys)).withPageSize(40)).stream()
            .toList(),
        count);
  }

  private String transact() {
    Operations gets = Transaction.always();
    IntStream.range(0, 30).forEach(i -> gets.get(key(i * (keys / 30))));
    TransactionResult result = owner.kv().commit(gets.build());
    return state(
        "transaction",
        IntStream.range(0, 30).mapToObj(result::got).flatMap(Optional::stream).toList(),
        30);
  }

  private String watch() {
    try (Watch watch = owner.kv().watch(WatchRequest.prefix(PREFIX).withAtomic())) {
      while (!isOver) {
        int changes =
            watch.next(Duration.ofMillis(200)).map(event -> event.changes().size()).orElse(0);
        if (changes != 0 && changes != keys) {
          return "watch: an event with " + changes + " changes";
        }
      }
    }
    return "";
  }
}
