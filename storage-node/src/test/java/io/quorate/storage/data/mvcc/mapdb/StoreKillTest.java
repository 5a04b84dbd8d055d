package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.Await;
import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process that writes to a store is killed at random instants. Each time, the store opens at a
 * checkpoint with its whole history. More kills by {@code -Dtest.kills=200}.
 */
@SlowTest
@Tag(Suite.RAFT)
final class StoreKillTest {
  private static final int KILLS = Integer.getInteger("test.kills", 4);

  @TempDir Path temporary;

  @Test
  void aKilledStoreOpensAtACheckpoint() throws Exception {
    Path directory = temporary.resolve("store");
    MvccStores stores = new MapDbStores(BackgroundRateLimit.UNLIMITED);
    Random random = new Random(7);
    MvccStore model = null;
    for (int kill = 0; kill < KILLS; kill++) {
      if (model == null || model.position().revision() > 10_000) {
        DirectWriter.saveAndClose(stores.create(directory));
        model = new InMemoryStores().create(directory);
      }
      runAndKill(directory, 200 + random.nextInt(600));
      try (MvccStore store = stores.open(directory).orElseThrow()) {
        new StoreWorkload(model).runUpTo(store.position().revision());
        assertThat(StoreWorkload.content(store)).isEqualTo(StoreWorkload.content(model));
        store.verifyFiles(bytes -> {});
      }
    }
  }

  private void runAndKill(Path directory, int delayMs) throws Exception {
    Path output = temporary.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx128m",
                "-cp",
                System.getProperty("java.class.path"),
                StoreWorkload.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .redirectOutput(output.toFile())
            .start();
    try {
      Await.until(() -> hasBegun(output) || !process.isAlive());
      assertThat(process.waitFor(delayMs, TimeUnit.MILLISECONDS)).as("it has failed").isFalse();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private static boolean hasBegun(Path output) {
    try {
      return Files.readString(output).contains("writing");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
