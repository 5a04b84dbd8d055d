package io.quorate.storage.background.backup.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.ServerList;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whether the cluster "old" counts as running, by what it does in the store meanwhile. */
final class LivenessCheckTest {
  private static final String OLD = "3f9a1c52-7b1e-4c8a-9d26-5e0f4a7b8c91";
  private static final String LEGACY_LIST = Takeovers.DIRECTORY + "/" + OLD + ".servers";

  @TempDir Path home;
  private Path directory;
  private BackupStore store;
  private ClusterFiles files;
  private long seconds;

  @BeforeEach
  void open() throws IOException {
    directory = Files.createDirectory(home.resolve("store"));
    store =
        new BackupStore(new DirectoryFiles(directory), MasterKeySource.text(MasterKeys.newKey()));
    files = new ClusterFiles(store);
  }

  @Test
  void aClusterThatRepliesRuns() throws InterruptedException {
    assertThat(check(_ -> files.inboxOf(OLD).requests().forEach(files::reply))).contains(OLD);
    assertThat(directory.resolve(Takeovers.DIRECTORY)).isEmptyDirectory();
  }

  @Test
  void aSilentClusterHasStoppedAfter35Seconds() throws InterruptedException {
    files.write(ServerList.newBuilder().setClusterId(OLD).build());
    archive("1");

    assertThat(check(_ -> {})).isEmpty();
    assertThat(seconds).isEqualTo(35);
  }

  @Test
  void aRetainedReplyIsNeitherRepeatedNorASignOfLife() throws InterruptedException {
    files.reply(files.request(OLD));

    assertThat(files.inboxOf(OLD).requests()).isEmpty();
    assertThat(check(_ -> {})).isEmpty();
  }

  @Test
  void anEarlierReleaseRunsWhileItReplacesItsList() throws InterruptedException {
    write(LEGACY_LIST, "0");

    assertThat(check(now -> write(LEGACY_LIST, Long.toString(now / 15)))).contains(OLD);
  }

  @Test
  void anEarlierReleaseWhoseListIsRetainedRunsWhileItsArchiveGrows() throws InterruptedException {
    write(LEGACY_LIST, "0");
    archive("0");

    assertThat(check(now -> archive(Long.toString(now / 60)))).contains(OLD);
  }

  @Test
  void anOutageOfTheStoreIsNoSilence() {
    assertThatThrownBy(() -> check(_ -> directory.toFile().renameTo(home.resolve("x").toFile())))
        .isInstanceOf(QuorateException.class);
  }

  @Test
  void aRequestThatTheNodesWouldNotListFailsTheCheck() {
    for (int i = 0; i < 1_000; i++) {
      write(Takeovers.DIRECTORY + "/" + OLD + ".watch." + "-" + i, "");
    }

    assertThatThrownBy(() -> check(_ -> {})).hasMessageContaining("does not list a new file");
  }

  /** The cluster acts before each poll, and gets the seconds since the request. */
  private Optional<String> check(LongConsumer cluster) throws InterruptedException {
    LivenessCheck.Sleeper sleeper =
        time -> {
          seconds += time.toSeconds();
          cluster.accept(seconds);
        };
    return new LivenessCheck(store, 60_000, sleeper).firstRunning(List.of(OLD));
  }

  private void archive(String name) {
    write(new ChangeArchive(store, OLD, "meta").directory() + "/" + name, "");
  }

  private void write(String name, String content) {
    try {
      Path file = directory.resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
