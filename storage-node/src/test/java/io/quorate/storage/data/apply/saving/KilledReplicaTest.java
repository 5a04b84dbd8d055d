package io.quorate.storage.data.apply.saving;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.InMemorySnapshots;
import io.quorate.storage.data.mvcc.mapdb.BackgroundRateLimit;
import io.quorate.storage.data.mvcc.mapdb.MapDbStores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that is started again without having been closed has the files that a kill leaves. */
final class KilledReplicaTest {
  private static final byte[] VALUE = "the first value".getBytes(StandardCharsets.UTF_8);

  @TempDir Path home;
  private SavedReplica replica;
  private GroupStateMachine killed;
  private List<String> content;

  @BeforeEach
  void write() {
    replica = new SavedReplica(home);
    for (int i = 0; i < 30; i++) {
      replica.put("key" + i % 20, VALUE);
    }
    killed = replica.machine;
    content = replica.content();
  }

  @AfterEach
  void close() {
    replica.crash();
    killed.fail(new IllegalStateException("killed"));
    killed.close();
  }

  private void assertRebuiltFromTheLog() {
    assertThat(replica.machine.appliedIndex()).isZero();
    replica.replay();
    assertThat(replica.content()).isEqualTo(content);
  }

  @Test
  void itContinuesWithItsStoreAndUsage() {
    replica.start(30);
    assertThat(replica.content()).isEqualTo(content);
    assertThat(replica.machine.usageByTenant()).hasSize(1).isEqualTo(killed.usageByTenant());
  }

  @Test
  void anIncrementBecomesDue() {
    replica.start(30);
    assertThat(replica.machine.saver().unsaved().bytes()).isPositive();
  }

  @Test
  void aStopBeforeTheComparisonWithTheLogLeavesNoTrustedStore() {
    GroupStateMachine.open(
            "g1",
            home.resolve("state"),
            new MapDbStores(BackgroundRateLimit.UNLIMITED),
            new InMemorySnapshots(),
            Runnable::run)
        .close();
    replica.start(29);
    assertRebuiltFromTheLog();
  }

  @Test
  void aStoreThatIsAheadOfTheLogIsRebuilt() {
    replica.start(29);
    assertRebuiltFromTheLog();
  }

  @Test
  void theStoreOfAFailedReplicaIsRebuilt() {
    killed.fail(new IllegalStateException("a fault"));
    replica.start(30);
    assertRebuiltFromTheLog();
  }

  @Test
  void aTreeThatLostAWriteIsRebuilt() throws IOException {
    Path tree = home.resolve("state/store-1/current-0.mapdb");
    byte[] outdated = Files.readAllBytes(tree);
    replica.put("key0", VALUE);
    content = replica.content();
    Files.write(tree, outdated, StandardOpenOption.WRITE);
    replica.start(31);
    assertRebuiltFromTheLog();
  }
}
