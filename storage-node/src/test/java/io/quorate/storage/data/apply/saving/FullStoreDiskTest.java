package io.quorate.storage.data.apply.saving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica whose disk has little space, or takes no checkpoint. */
final class FullStoreDiskTest {
  private static final int KEYS = 8_000;
  private static final byte[] VALUE = new byte[1_500];

  @TempDir Path home;
  private SavedReplica replica;

  private record Disk(boolean isInReserve, boolean isExhausted) implements StoreDisk {}

  @BeforeEach
  void write() throws IOException {
    replica = new SavedReplica(home);
    for (int i = 0; i < KEYS; i++) {
      replica.put(key(i), VALUE);
    }
    replica.machine.checkpoints().checkpoint();
  }

  @AfterEach
  void close() {
    replica.close();
  }

  private static String key(int number) {
    return String.format(Locale.ROOT, "%05d", number);
  }

  @Test
  void withinTheReserveDeletionsLeaveLittleGarbageUnsaved() {
    replica.machine.watch(new Disk(true, false));

    for (int i = 0; i < KEYS; i += 10) {
      byte[] key = key(i).getBytes(StandardCharsets.UTF_8);
      replica.apply(new Command.Data(new Operation.Delete(1, 0, 1, Condition.ALWAYS, key)));
      assertThat(replica.machine.checkpoints().backlog().mayHaveGarbage()).isFalse();
    }

    assertThat(replica.machine.usage(1).keys()).isEqualTo(KEYS - KEYS / 10);
  }

  @Test
  void aFailedStoreGivesItsSpaceBack() throws IOException {
    replica.crash();

    assertThat(DurableFiles.list(home.resolve("state"))).isEmpty();
  }

  @Test
  void aRebuildLeavesTheLastOfTheDisk() throws IOException {
    Path snapshot = replica.saveSnapshot();
    try (SavedReplica other = new SavedReplica(home.resolve("other"))) {
      other.machine.watch(new Disk(true, true));

      assertThatThrownBy(() -> other.machine.loadSnapshot(snapshot))
          .hasRootCauseMessage("disk full; free some space and retry");
    }
  }

  @Test
  void failingCheckpointsAreReportedAndKeepTheLog() throws IOException {
    replica.put("later", VALUE);
    Path obstacle = Files.createDirectory(home.resolve("state/store-1/checkpoint.tmp"));

    for (int attempt = 0; attempt < 3; attempt++) {
      assertThatThrownBy(replica::saveSnapshot).hasCauseInstanceOf(IOException.class);
    }

    assertThat(replica.machine.checkpoints().failure().orElseThrow()).contains("checkpoint.tmp");
    Files.delete(obstacle);
    replica.saveSnapshot();
    assertThat(replica.machine.checkpoints().failure()).isEmpty();
  }
}
