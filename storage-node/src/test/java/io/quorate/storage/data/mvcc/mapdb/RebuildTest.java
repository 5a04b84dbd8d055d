package io.quorate.storage.data.mvcc.mapdb;

import static io.quorate.storage.data.mvcc.Mutator.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.mvcc.InMemoryStores;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.mvcc.mapdb.TreeRebuild.Limits;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A store that is rebuilt while it is used. The pace is asked after every step of the copy: there
 * the tests do what others would do at that moment.
 */
final class RebuildTest {
  private static final int KEYS = 300;
  private static final Limits FEW = new Limits(3, 1 << 20, 1 << 20);

  /** The writer runs steps after each write that adds work. */
  private static final Limits NO_DEBT = new Limits(3, 1 << 20, 0);

  @TempDir Path directory;

  private final InMemoryStores twins = new InMemoryStores();
  private Runnable meanwhile = () -> {};
  private MvccStore store;
  private MvccStore twin;
  private Mutator write;
  private Mutator writeTwin;

  private MapDbStores stores(Limits limits) {
    BackgroundRateLimit pace = (bytes, cancelled) -> meanwhile.run();
    return new MapDbStores(new RebuildPolicy(pace, tree -> true, 0, limits), MergePolicy.DEFAULT);
  }

  private Path home() {
    return directory.resolve("store");
  }

  private void fill(Limits limits, Random random) {
    store = stores(limits).create(home());
    twin = twins.create(home());
    write = new Mutator(store);
    writeTwin = new Mutator(twin);
    for (int i = 0; i < KEYS; i++) {
      change(random);
    }
  }

  @AfterEach
  void close() {
    if (store != null) {
      store.close();
    }
  }

  /** One revision with some keys, to the store and to the one that is obviously right. */
  private void change(Random random) {
    write.next();
    writeTwin.next();
    int keys = 1 + random.nextInt(3);
    int first = random.nextInt(KEYS);
    for (int i = 0; i < keys; i++) {
      byte[] key = bytes(String.format(Locale.ROOT, "key%04d", (first + i) % KEYS));
      if (random.nextInt(4) == 0) {
        write.delete(key);
        writeTwin.delete(key);
      } else {
        int size = random.nextInt(5) == 0 ? 3_000 + random.nextInt(9_000) : random.nextInt(100);
        byte[] value = bytes("v".repeat(size) + random.nextInt());
        write.put(key, value);
        writeTwin.put(key, value);
      }
    }
    write.publish();
    writeTwin.publish();
  }

  private void assertEqualToTwin() {
    try (PinnedView ours = store.pin();
        PinnedView right = twin.pin()) {
      assertThat(Mutator.rows(ours)).isEqualTo(Mutator.rows(right));
    }
    long present = twin.position().revision();
    for (long revision = present; revision > 0; revision -= 37) {
      for (int i = 0; i < KEYS; i += 7) {
        byte[] key = bytes(String.format(Locale.ROOT, "key%04d", i));
        assertThat(Mutator.show(store.get(key, revision)))
            .isEqualTo(Mutator.show(twin.get(key, revision)));
      }
    }
  }

  private List<String> trees(Path where) throws IOException {
    try (Stream<Path> files = Files.list(where)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith("current"))
          .toList();
    }
  }

  private void rebuild() {
    store.reclaim().orElseThrow().run();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void whatIsWrittenMeanwhileIsInTheNewFile(long seed) throws IOException {
    Random random = new Random(seed);
    fill(FEW, random);
    meanwhile =
        () -> {
          if (random.nextInt(3) == 0) {
            change(random);
          }
        };
    rebuild();
    meanwhile = () -> {};
    assertThat(trees(home())).containsExactly("current-1.mapdb");
    assertEqualToTwin();
    for (int i = 0; i < 100; i++) {
      change(random);
    }
    assertEqualToTwin();
    store.close();
    store = stores(FEW).openTrusted(home()).orElseThrow();
    assertEqualToTwin();
  }

  @Test
  void readsGoOnBelowAndAboveWhatIsCopied() {
    Random random = new Random(11);
    fill(FEW, random);
    meanwhile =
        () -> {
          if (random.nextInt(20) == 0) {
            change(random);
            assertEqualToTwin();
          }
        };
    rebuild();
    assertEqualToTwin();
  }

  @Test
  void aViewThatWasPinnedBeforeShowsThePastAfterwards() {
    Random random = new Random(12);
    fill(FEW, random);
    try (PinnedView pinned = store.pin()) {
      List<String> before = Mutator.rows(pinned);
      meanwhile = () -> change(random);
      rebuild();
      assertThat(Mutator.rows(pinned)).isEqualTo(before);
    }
    assertEqualToTwin();
  }

  @Test
  void theWriterFinishesACopyWhoseThreadIsPaused() throws IOException {
    Random random = new Random(13);
    fill(NO_DEBT, random);
    int[] pauses = {0};
    meanwhile =
        () -> {
          pauses[0]++;
          IntStream.range(0, 2 * KEYS).forEach(i -> change(random));
        };
    rebuild();
    assertThat(pauses[0]).isOne();
    assertThat(trees(home())).containsExactly("current-1.mapdb");
    assertEqualToTwin();
  }

  @Test
  void aCopyThatTheWriterHasFinishedOutlastsItsCancellation() throws IOException {
    Random random = new Random(20);
    fill(NO_DEBT, random);
    meanwhile =
        () -> {
          IntStream.range(0, 2 * KEYS).forEach(i -> change(random));
          throw new CancellationException("cancelled");
        };
    rebuild();
    assertThat(trees(home())).containsExactly("current-1.mapdb");
    assertEqualToTwin();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 20_000, 1 << 20})
  void copiesRaceWithAWriterOnAnotherThread(long debtBytes) {
    Random random = new Random(debtBytes);
    fill(new Limits(3, 10_000, debtBytes), random);
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(() -> IntStream.range(0, 2_000).forEach(i -> change(random)));
    do {
      rebuild();
    } while (!writes.isDone());
    writes.join();
    assertThat(home().resolve("current-0.mapdb")).doesNotExist();
    assertEqualToTwin();
  }

  @Test
  void aFailureLeavesTheOldFile() throws IOException {
    Random random = new Random(14);
    fill(FEW, random);
    int[] rows = {0};
    meanwhile =
        () -> {
          if (++rows[0] == 50) {
            throw new InternalError("a page of a full disk");
          }
        };
    rebuild();
    assertThat(trees(home())).containsExactly("current-0.mapdb");
    change(random);
    assertEqualToTwin();
  }

  @Test
  @SlowTest
  @Tag(Suite.RAFT)
  void aKillAtAnyPointLeavesNothingThatIsTrusted() throws IOException {
    Random random = new Random(15);
    fill(new Limits(2, 1 << 20, 1 << 20), random);
    int[] rows = {0};
    meanwhile =
        () -> {
          change(random);
          if (++rows[0] % 40 == 0) {
            Path killed = directory.resolve("killed" + rows[0]);
            copyFiles(home(), killed);
            assertThat(stores(FEW).openTrusted(killed)).isEmpty();
          }
        };
    rebuild();
    assertThat(rows[0]).isGreaterThan(80);
    copyFiles(home(), directory.resolve("after"));
    assertThat(stores(FEW).openTrusted(directory.resolve("after"))).isEmpty();
  }

  private static void copyFiles(Path from, Path to) {
    try (Stream<Path> files = Files.list(from)) {
      Files.createDirectories(to);
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @Test
  void aCloseEndsItAndIsACleanOne() throws Exception {
    Random random = new Random(16);
    fill(FEW, random);
    Thread[] closing = new Thread[1];
    meanwhile =
        () -> {
          if (closing[0] == null) {
            closing[0] = new Thread(store::close);
            closing[0].start();
          }
          // Until the close shows: then the copy must not go on.
          while (isOpen()) {
            Thread.onSpinWait();
          }
          throw new CancellationException("cancelled");
        };
    rebuild();
    closing[0].join(60_000);
    assertThat(closing[0].isAlive()).isFalse();
    assertThat(trees(home())).containsExactly("current-0.mapdb");
    store = stores(FEW).openTrusted(home()).orElseThrow();
    assertEqualToTwin();
  }

  private boolean isOpen() {
    try {
      return store.position().revision() > 0;
    } catch (StoreFailedException closed) {
      return false;
    }
  }

  @Test
  void writersDoNotWaitWhileItPauses() throws IOException {
    Random random = new Random(18);
    fill(FEW, random);
    meanwhile =
        () -> CompletableFuture.runAsync(() -> change(random)).orTimeout(20, SECONDS).join();
    rebuild();
    assertThat(trees(home())).containsExactly("current-1.mapdb");
    assertEqualToTwin();
  }

  @Test
  void thereIsOneAtATime() {
    Random random = new Random(17);
    fill(FEW, random);
    Runnable planned = store.reclaim().orElseThrow();
    assertThat(store.reclaim()).isEmpty();
    meanwhile = () -> assertThat(store.reclaim()).isEmpty();
    planned.run();
    meanwhile = () -> {};
    assertThat(store.reclaim()).isPresent();
  }

  private void writeBoth(Consumer<Mutator> change) {
    for (Mutator target : List.of(write, writeTwin)) {
      target.next();
      change.accept(target);
      target.publish();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "z"})
  void itEndsBesideABusyQueue(String queue) throws IOException {
    fill(FEW, new Random(19));
    IntStream.range(0, 600).forEach(i -> writeBoth(to -> to.put("more" + i, "value")));
    int[] jobs = {0};
    meanwhile =
        () -> {
          int job = jobs[0]++;
          writeBoth(to -> to.put(queue + (job + 3), "job"));
          writeBoth(to -> to.delete(queue + job));
        };
    rebuild();
    assertThat(trees(home())).containsExactly("current-1.mapdb");
    assertEqualToTwin();
  }

  @Test
  void aFailedCopyIsNotRepeatedAtOnce() {
    BackgroundRateLimit pace =
        (bytes, cancelled) -> {
          throw new InternalError("a page of a full disk");
        };
    RebuildPolicy policy = new RebuildPolicy(pace, tree -> true, SECONDS.toNanos(300), FEW);
    store = new MapDbStores(policy, MergePolicy.DEFAULT).create(home());
    write = new Mutator(store);
    write.next();
    IntStream.range(0, KEYS).forEach(i -> write.put("key" + i, "value"));
    write.publish();
    rebuild();
    assertThatThrownBy(() -> store.erase(0)).hasMessageContaining("full disk");
    assertThatThrownBy(() -> store.erase(0)).hasMessageContaining("last rebuilds failed");
  }

  @Test
  void aFailureInTheWritersStepEndsOnlyTheCopy() {
    CurrentTree old = TreeFiles.create(directory.resolve("old"));
    CurrentTree fresh = TreeFiles.create(directory.resolve("fresh"));
    Version version = new Version(1, 1, 1, 0, 0, new byte[1]);
    old.put(bytes("a"), null, version);
    TreeRebuild copy =
        new TreeRebuild(
            old,
            fresh,
            new ReentrantLock(),
            NO_DEBT,
            taken -> {
              throw new InternalError("a page of a full disk");
            });
    BackgroundRateLimit writing =
        (bytes, cancelled) -> {
          copy.changed(CopyBacklog.Write.of(bytes("a"), null, version));
          assertThatCode(copy::assist).doesNotThrowAnyException();
        };

    assertThatThrownBy(() -> copy.run(writing, () -> false)).isInstanceOf(InternalError.class);

    assertThat(fresh.file).doesNotExist();
    old.discard();
  }

  @Test
  void aKeyThatAChunkMayHaveMissedIsStale() {
    CopyBacklog backlog = new CopyBacklog(FEW);
    var unused = backlog.beginChunk();
    backlog.changed(new CopyBacklog.Write(bytes("a"), 0, 1));
    backlog.changed(new CopyBacklog.Write(bytes("y"), 0, 1));
    backlog.endChunk(new CurrentTree.Chunk(List.of(), bytes("m"), 1));
    backlog.changed(new CopyBacklog.Write(bytes("m"), 0, 1));
    backlog.changed(new CopyBacklog.Write(bytes("z"), 0, 1));
    assertThat(backlog.takeStale()).map(Mutator::text).containsExactly("a", "m");
  }
}
