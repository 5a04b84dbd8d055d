package io.quorate.storage.data.mvcc.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.mvcc.DirectWriter;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checkpoint with a damaged file is not opened, or fails when the damage is read. */
final class DamageTest {
  @TempDir Path temporary;

  private final MvccStores stores = new MapDbStores(BackgroundRateLimit.UNLIMITED);
  private final Random random = new Random(11);
  private Path sound;
  private Path older;

  @BeforeEach
  void makeStores() throws IOException {
    sound = temporary.resolve("sound");
    older = temporary.resolve("older");
    MvccStore store = stores.create(sound);
    write(store, "one");
    DirectWriter.saveAndClose(store);
    copy(sound, older);
    store = stores.open(sound).orElseThrow();
    write(store, "two");
    DirectWriter.saveAndClose(store);
  }

  private static void write(MvccStore store, String value) {
    Mutator write = new Mutator(store);
    for (int run = 0; run < 3; run++) {
      write.next();
      for (int i = 0; i < 500; i++) {
        write.put("key" + i, value + run);
      }
      write.publish();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    for (Path file : files(from)) {
      Files.copy(file, to.resolve(file.getFileName()));
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  private interface Damage {
    void to(Path file) throws IOException;
  }

  private void requireFound(Path name, Damage damage) throws IOException {
    Path victim = temporary.resolve("victim");
    copy(sound, victim);
    damage.to(victim.resolve(name.getFileName()));
    assertThat(stores.open(victim)).as("%s", name).isEmpty();
    for (Path file : files(victim)) {
      Files.delete(file);
    }
  }

  @Test
  void theUndamagedStoreIsTrusted() throws IOException {
    assertThat(files(sound)).hasSizeGreaterThanOrEqualTo(4);
    Path copy = temporary.resolve("copy");
    copy(sound, copy);
    stores.open(copy).orElseThrow().close();
  }

  @Test
  void aFlippedBitIsFoundOrHarmless() throws IOException {
    Path victim = temporary.resolve("victim");
    copy(sound, victim);
    Optional<List<String>> rows = scrubbedRows(victim);
    assertThat(rows).isPresent();
    for (Path name : files(sound)) {
      byte[] content = Files.readAllBytes(name);
      int[] used = IntStream.range(0, content.length).filter(at -> content[at] != 0).toArray();
      int found = 0;
      for (int i = 0; i < 12; i++) {
        DurableFiles.deleteTree(victim);
        copy(sound, victim);
        byte[] flipped = content.clone();
        flipped[used[random.nextInt(used.length)]] ^= (byte) (1 << random.nextInt(8));
        Files.write(victim.resolve(name.getFileName()), flipped);

        Optional<List<String>> read = scrubbedRows(victim);
        assertThat(read.isEmpty() || read.equals(rows)).as("%s", name).isTrue();
        found += read.isEmpty() ? 1 : 0;
      }
      assertThat(found).as("%s", name).isPositive();
    }
  }

  /** Empty if damage was found. */
  private Optional<List<String>> scrubbedRows(Path directory) {
    Optional<MvccStore> store = stores.open(directory);
    try {
      store.ifPresent(opened -> opened.verifyFiles(bytes -> {}));
      return store.map(opened -> Mutator.rows(opened.pin()));
    } catch (StoreFailedException e) {
      assertThat(e).hasCauseInstanceOf(StoreDamagedException.class);
      return Optional.empty();
    } finally {
      store.ifPresent(MvccStore::close);
    }
  }

  @Test
  void aTruncatedOrExtendedFileIsFound() throws IOException {
    for (Path name : files(sound)) {
      for (int i = 0; i < 4; i++) {
        requireFound(
            name,
            file -> {
              try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                bytes.setLength(random.nextLong(bytes.length()));
              }
            });
      }
      requireFound(
          name,
          file -> {
            try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
              bytes.setLength(bytes.length() + 1);
            }
          });
    }
  }

  @Test
  void aStoreWhoseIndexCannotBeCreatedNowIsNotGivenUp() throws IOException {
    Path obstacle = Files.createDirectories(sound.resolve("index.tmp/file"));

    assertThatThrownBy(() -> stores.open(sound)).isInstanceOf(StoreFailedException.class);

    DurableFiles.deleteTree(obstacle);
    stores.open(sound).orElseThrow().close();
  }

  @Test
  void aMissingFileIsFound() throws IOException {
    for (Path name : files(sound)) {
      requireFound(name, Files::delete);
    }
  }

  @Test
  void anotherSegmentUnderTheSameNameIsFound() throws IOException {
    requireFound(
        Path.of("tree-1.mapdb"),
        file ->
            Files.copy(older.resolve("tree-0.mapdb"), file, StandardCopyOption.REPLACE_EXISTING));
  }

  @Test
  void aScrubFindsDamageInWhatOnlyTheNextStartWouldRead() throws IOException {
    for (String name : List.of(StoreManifest.NAME, "tree-1.mapdb")) {
      Path victim = temporary.resolve("open-" + name);
      copy(sound, victim);
      try (MvccStore store = stores.open(victim).orElseThrow();
          RandomAccessFile file = new RandomAccessFile(victim.resolve(name).toFile(), "rw")) {
        file.seek(file.length() - 1);
        int last = file.read();
        file.seek(file.length() - 1);
        file.write(last ^ 1);

        assertThatThrownBy(() -> store.verifyFiles(bytes -> {}))
            .hasCauseInstanceOf(StoreDamagedException.class);
      }
    }
  }
}
