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
import io.quorate.client.admin.BackupRequests.DeleteBackup;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.CancelJob;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.system.move.Moves;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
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

/**
 * Restores in place, reverts and large deletions of a tenant in three groups, with kills and
 * cancellations. Transactions, scans and atomic watches must see all keys with one value, or none.
 */
@SlowTest
@Tag(Suite.BACKUP)
final class LargeChangesIT {
  private static final int KEYS = Integer.getInteger("large.keys", 3_000);
  private static final byte[] PREFIX = "k/".getBytes(UTF_8);

  /** So many of these bytes exceed what one transaction deletes in a group. */
  private static final int VALUE_BYTES =
      Math.max(8, (3 * Limits.MAX_TXN_LOADED_BYTES + (4 << 20)) / KEYS);

  private static DevCluster cluster;
  private static Moves jobs;

  private final Set<String> mixtures = new ConcurrentSkipListSet<>();
  private final List<Thread> readers = new ArrayList<>();
  private volatile boolean isOver;
  private String tenant;
  private QuorateClient owner;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        DevCluster.start("large-changes", new DevCluster.Options(3, Map.of()).forBusyMachine());
    jobs = new Moves(cluster.client("system"));
  }

  @AfterAll
  static void stop() {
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
    fill('a', 8);
    String backup = backUp(tenant);
    fill('b', 8);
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
    fill('a', VALUE_BYTES);
    startReaders();

    assertThat(owner.kv().deletePrefix(PREFIX)).isEqualTo(KEYS);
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

  private void fill(char letter, int bytes) {
    byte[] value = String.valueOf(letter).repeat(bytes).getBytes(UTF_8);
    for (int next = 0; next < KEYS; ) {
      BulkWrite write = new BulkWrite();
      while (next < KEYS && write.hasRoomFor(key(next), value)) {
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
    fill('b', 8);
    startReaders();
  }

  private static String backUp(String of) throws InterruptedException {
    return jobs.awaitOk(jobs.staff().admin().call(new CreateBackup(of)))
        .target()
        .substring("backup/".length());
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

  private void startReaders() {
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
    int count = Math.min(KEYS, 100);
    return state(
        "scan",
        owner.kv().scan(ScanRequest.range(key(KEYS - count), key(KEYS)).withPageSize(40)).stream()
            .toList(),
        count);
  }

  private String transact() {
    Operations gets = Transaction.always();
    IntStream.range(0, 30).forEach(i -> gets.get(key(i * (KEYS / 30))));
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
        if (changes != 0 && changes != KEYS) {
          return "watch: an event with " + changes + " changes";
        }
      }
    }
    return "";
  }
}
