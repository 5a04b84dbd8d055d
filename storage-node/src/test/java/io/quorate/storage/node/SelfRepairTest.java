package io.quorate.storage.node;

import static io.quorate.storage.node.ClusterRestartTest.get;
import static io.quorate.storage.node.ClusterRestartTest.put;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ScrubRequest;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.Await;
import io.quorate.storage.background.scrub.LogScrub;
import io.quorate.storage.background.scrub.Scrubber;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.finding.DamageCounts;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged files of one node of three are repaired without an operator. */
@SlowTest
@Tag(Suite.RAFT)
class SelfRepairTest {
  private static final long PATIENCE_MS = 60_000;

  private static TestCluster cluster;
  private static CatalogView catalog;

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new TestCluster(directory, "dev", 3, 1).patient();
    cluster.startAndAwaitReady();
    catalog = cluster.catalog("n1");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aReadOfADamagedValueIsServedByAnotherReplica() {
    write("value for a read");
    String leader = cluster.leaderOf("g1");
    Group before = cluster.group(leader, "g1").orElseThrow();
    flip(leader, ".mapdb", "value for a read");

    Await.until(() -> {
      lead(leader); // The cluster balances its leaders at any time.
      assertThat(get(cluster, catalog, "key")).isEqualTo("value for a read");
      return before.machine().failure() != null;
    });
    awaitAgreement();
    assertThat(cluster.group(leader, "g1").orElseThrow()).isNotSameAs(before);
  }

  @Test
  void aScrubFindsDamageThatNoReadHasMet() {
    // The neighbours keep the value out of the leaf with the group's own rows, which timers read.
    for (int i = 10; i <= 50; i++) {
      put(cluster, catalog, "{scrub}/" + i, i == 30 ? "value for a scrub" : "neighbour");
    }
    awaitAgreement();
    long joinedEpoch = group().getJoinedOrDefault("n2", 0);
    flip("n2", ".mapdb", "value for a scrub");

    assertScrubFinds("n2", "store");
    awaitAgreement();
    assertThat(scrub("n2").getFoundDamage()).isFalse();
    assertThat(group().getJoinedOrDefault("n2", 0)).as("no repair").isEqualTo(joinedEpoch);
  }

  @Test
  void aScrubReportsNoDamageWhenItsReplicaFailsForAnotherReason() {
    write("value before a full disk");
    Group before = cluster.group("n3", "g1").orElseThrow();
    LogScrub meetsFullDisk =
        new LogScrub(
            pace -> false,
            (groupId, pace) -> {
              before.machine().fail(new UncheckedIOException(new IOException("no space left")));
              return false;
            });
    try (Scrubber scrubber =
        new Scrubber(
            cluster.replicas("n3"),
            meetsFullDisk,
            null,
            BackgroundThrottle.unlimited(),
            new DamageCounts(),
            () -> 0,
            () -> false)) {
      scrubber.request("g1");
      scrubber.start();
      Await.until(() -> before.machine().failure() != null);
      Await.until(() -> !scrubber.status("g1").getState().equals("running"));

      assertThat(scrubber.status("g1").getDamagedFilesList()).isEmpty();
    }
    awaitAgreement();
  }

  @Test
  void aDamagedLogEntryIsReplacedByASnapshot() {
    write("value in the log");
    Group before = cluster.group("n2", "g1").orElseThrow();
    flip("n2", ".wal", "value in the log");

    assertScrubFinds("n2", "log");
    assertThat(scrub("n2").getFoundDamage()).isFalse();
    assertThat(cluster.group("n2", "g1")).containsSame(before);
  }

  @Test
  void anIdleFollowerReplacesItsDamagedSnapshot() {
    write("value in a snapshot");
    String follower = cluster.leaderOf("g1").equals("n1") ? "n2" : "n1";
    Group before = cluster.group(follower, "g1").orElseThrow();
    var _ =
        TestCluster.eventually(
            PATIENCE_MS, "snapshot", () -> before.replica().snapshot().toCompletableFuture().get());
    flip(follower, ".qsnap", "g1");

    assertScrubFinds(follower, "snapshot");
    assertThat(scrub(follower).getFoundDamage()).isFalse();
    assertThat(cluster.group(follower, "g1")).containsSame(before);
  }

  @Test
  void aReplicaThatStartsWithADamagedLogIsCopiedAgain() {
    write("value before a stop");
    long joinedEpoch = group().getJoinedOrDefault("n3", 0);
    cluster.stop("n3");
    flip("n3", ".wal", "value before a stop");
    cluster.start("n3");

    TestCluster.eventually(
        PATIENCE_MS,
        "repair",
        () -> assertThat(group().getJoinedOrDefault("n3", 0)).isGreaterThan(joinedEpoch));
    awaitAgreement();
    assertThat(get(cluster, catalog, "key")).isEqualTo("value before a stop");
  }

  @Test
  void smallFilesAreWrittenAgain() throws IOException {
    for (String name : List.of("node.json", "node.json.copy", "format-level")) {
      Path file = cluster.directoryOf("n1").resolve(name);
      String before = TestCluster.eventually(PATIENCE_MS, name, () -> Files.readString(file));
      Files.writeString(file, "0" + before.substring(1));

      TestCluster.eventually(
          PATIENCE_MS, name, () -> assertThat(Files.readString(file)).doesNotStartWith("0"));
    }
  }

  private static void write(String value) {
    put(cluster, catalog, "key", value);
    awaitAgreement();
  }

  private static void lead(String nodeId) {
    var _ =
        TestCluster.eventually(
            PATIENCE_MS,
            "transfer",
            () -> {
              String leader = cluster.leaderOf("g1");
              RaftReplica replica = cluster.group(leader, "g1").orElseThrow().replica();
              return leader.equals(nodeId)
                  ? leader
                  : replica.transferLeadership(nodeId).toCompletableFuture().get();
            });
  }

  private static GroupRecord group() {
    return Memberships.group(cluster.catalog(), "g1").orElseThrow();
  }

  private static void awaitAgreement() {
    TestCluster.eventually(
        PATIENCE_MS,
        "agreement",
        () -> {
          assertThat(cluster.catalog().getJobsList()).isEmpty();
          assertThat(cluster.runningNodes()).allMatch(id -> cluster.group(id, "meta").isPresent());
          return assertThat(cluster.runningNodes())
              .extracting(id -> cluster.group(id, "g1").orElseThrow().machine().position())
              .containsOnly(cluster.group("n1", "g1").orElseThrow().machine().position());
        });
  }

  private static void assertScrubFinds(String nodeId, String damagedFile) {
    ScrubStatus status = scrub(nodeId);
    assertThat(status.getFoundDamage()).isTrue();
    assertThat(status.getDamagedFilesList()).containsExactly(damagedFile);
  }

  private static ScrubStatus scrub(String nodeId) {
    ScrubRequest status = ScrubRequest.newBuilder().setGroupId("g1").build();
    var _ = cluster.call(nodeId, Methods.NODE_SCRUB, status.toBuilder().setStart(true).build());
    return TestCluster.eventually(
        PATIENCE_MS,
        "end of the scrub",
        () -> {
          ScrubStatus now = cluster.call(nodeId, Methods.NODE_SCRUB, status);
          assertThat(now.getState()).isEqualTo("idle");
          return now;
        });
  }

  /**
   * Flips a bit in every copy of a text in a node's files of one kind. It retries, because a leader
   * can apply an entry before its own log has it, and a node deletes files at any time.
   */
  private static void flip(String nodeId, String suffix, String text) {
    AtomicInteger flips = new AtomicInteger();
    TestCluster.eventually(
        PATIENCE_MS,
        "copy of the text",
        () -> {
          flipCopies(nodeId, suffix, text, flips);
          return assertThat(flips).hasPositiveValue();
        });
  }

  private static void flipCopies(String nodeId, String suffix, String text, AtomicInteger flips)
      throws IOException {
    try (Stream<Path> files = Files.walk(cluster.directoryOf(nodeId))) {
      for (Path file :
          files
              .filter(
                  path -> path.toString().endsWith(suffix) && !path.toString().contains("/meta/"))
              .toList()) {
        String content = Files.readString(file, ISO_8859_1);
        for (int at = content.indexOf(text); at >= 0; at = content.indexOf(text, at + 1)) {
          try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(at);
            bytes.write(text.charAt(0) ^ 1);
          }
          flips.incrementAndGet();
        }
      }
    }
  }
}
