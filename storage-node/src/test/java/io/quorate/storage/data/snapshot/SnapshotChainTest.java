package io.quorate.storage.data.snapshot;

import static io.quorate.storage.data.mvcc.Mutator.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotChainTest {
  @TempDir Path directory;
  private SnapshotChain chain;

  @BeforeEach
  void open() throws IOException {
    chain = SnapshotChain.open(directory, BackgroundThrottle.unlimited());
  }

  private void append(long index, long revision, long compactRevision, Row... rows)
      throws IOException {
    Position position = new Position(index, 1, revision, compactRevision, 0, 0, 0);
    chain.append(
        new SnapshotMetadata("c1", "g1", 456, position),
        sink -> List.of(rows).forEach(row -> sink.accept(row.key(), row.versions())),
        () -> false);
  }

  private static Row put(String key, long revision, byte[] value) {
    return new Row(bytes(key), List.of(new Version(revision, 1, 1, 0, 0, value)));
  }

  private static Row delete(String key, long revision) {
    return new Row(bytes(key), List.of(Version.tombstone(revision)));
  }

  /** Each row as its key and its revisions, with a minus for a deletion. */
  private List<String> revisions() throws IOException {
    List<String> shown = new ArrayList<>();
    try (SnapshotParts parts = chain.open()) {
      parts
          .rows()
          .forEachRemaining(row ->
              shown.add(
                  new String(row.key(), StandardCharsets.UTF_8)
                      + row.versions().stream()
                          .map(one -> one.isDeleted() ? -one.modRevision() : one.modRevision())
                          .toList()));
    }
    return shown;
  }

  @Test
  void theFilesHaveTheGoldenBytes() throws IOException {
    append(7, 9, 0, delete("a", 9));

    assertThat(Files.readAllBytes(directory.resolve("part-0-7.qsnap")))
        .isEqualTo(golden("increment-1"));
    assertThat(Files.readAllBytes(directory.resolve("manifest")))
        .isEqualTo(golden("snapshot-manifest-1"));
    assertThatThrownBy(() -> SnapshotReader.open(directory.resolve("part-0-7.qsnap")))
        .as("an increment is no whole state")
        .isInstanceOf(SnapshotDamagedException.class);
  }

  private byte[] golden(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/golden/" + name + ".hex")) {
      String hex = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
      return HexFormat.of().parseHex(hex.replaceAll("\\s", ""));
    }
  }

  @Test
  void partsAreMergedByKeyWithoutTheCompactedVersions() throws IOException {
    byte[] value = bytes("v");
    append(1, 2, 0, put("a", 1, value), put("b", 2, value), put("d", 2, value));
    append(2, 4, 0, put("a", 3, value), put("c", 4, value), delete("d", 3));
    append(3, 6, 3, put("a", 6, value), delete("b", 5));

    assertThat(revisions()).containsExactly("a[6, 3]", "b[-5, 2]", "c[4]");
  }

  @Test
  void aMergeOfNewerPartsKeepsTheDeletionOfAKeyInAnOlderOne() throws IOException {
    byte[] large = new byte[100_000];
    new Random(1).nextBytes(large);
    append(1, 1, 0, put("gone", 1, large));
    append(2, 2, 2, delete("gone", 2));
    for (int index = 3; !chain.isMergeDue(); index++) {
      append(index, index, index, put("hot", index, bytes("v")));
    }

    chain.merge(() -> false);

    assertThat(chain.manifest().parts()).hasSize(2);
    assertThat(DurableFiles.list(directory)).hasSize(3);
    assertThat(revisions()).containsExactly("hot[" + SnapshotChain.MERGE_PARTS + "]");
  }

  @Test
  void theLargeVersionsOfOneKeyComeInRowsOfBoundedSize() throws IOException {
    Random random = new Random(2);
    List<String> written = new ArrayList<>();
    for (int index = 1; !chain.isMergeDue(); index++) {
      byte[] value = new byte[300_000];
      random.nextBytes(value);
      append(index, index, 0, put("a", index, bytes("v")), put("large", index, value));
      written.add(0, index + ": " + Arrays.hashCode(value));
    }
    assertThat(largeRows()).isEqualTo(written);

    chain.merge(() -> false);

    assertThat(chain.manifest().parts()).hasSize(1);
    assertThat(largeRows()).isEqualTo(written);
  }

  private List<String> largeRows() throws IOException {
    List<String> rows = new ArrayList<>();
    try (SnapshotParts parts = chain.open()) {
      parts.verify();
      for (Iterator<Row> all = parts.rows(); all.hasNext(); ) {
        Row row = all.next();
        if (Arrays.equals(row.key(), bytes("large"))) {
          assertThat(row.versions()).hasSize(1);
          Version version = row.versions().get(0);
          rows.add(version.modRevision() + ": " + Arrays.hashCode(version.value()));
        }
      }
    }
    return rows;
  }

  @Test
  void mergesRewriteEachByteOnlyAFewTimesAtAnySize() {
    int increments = 50_000;
    List<Long> parts = new ArrayList<>();
    long rewritten = 0;
    for (int i = 0; i < increments; i++) {
      parts.add(1L);
      if (parts.size() == SnapshotChain.MERGE_PARTS) {
        int first = SnapshotChain.firstToMerge(parts.stream().mapToLong(n -> n).toArray());
        List<Long> merged = parts.subList(first, parts.size());
        long bytes = merged.stream().mapToLong(n -> n).sum();
        merged.clear();
        parts.add(bytes);
        rewritten += bytes;
      }
    }

    assertThat(rewritten).isLessThan(7L * increments);
  }

  @Test
  void aChainWithAnyFlippedByteInItsManifestIsDiscarded() throws IOException {
    append(7, 9, 0, delete("a", 9));
    byte[] intact = Files.readAllBytes(directory.resolve("manifest"));
    for (int at = 0; at < intact.length; at++) {
      byte[] damaged = intact.clone();
      damaged[at] ^= 1;
      assertThatThrownBy(() -> SnapshotManifest.decode(damaged))
          .isInstanceOf(SnapshotDamagedException.class);
      Files.write(directory.resolve("manifest"), damaged);
    }

    open();

    assertThat(chain.manifest().position()).isEqualTo(Position.EMPTY);
    assertThat(DurableFiles.list(directory)).isEmpty();
  }

  @Test
  void anIncrementalSnapshotIsArchivedAndVerifiedAsAWhole(@TempDir Path home) throws IOException {
    append(1, 1, 0, put("a", 1, bytes("value")));
    append(2, 2, 0, put("b", 2, bytes("v")));
    SnapshotArchive archive = new SnapshotArchive(home, "g1", 3);

    SnapshotArchive.Archived added = archive.add(directory);
    chain.clear();

    assertThat(archive.list()).containsExactly(added);
    assertThat(archive.verify("g1-2")).isEqualTo(added);
    assertThat(added.files()).hasSize(3);
    byte[] first = Files.readAllBytes(added.files().get(1));
    first[new String(first, StandardCharsets.ISO_8859_1).indexOf("value")] ^= 1;
    Files.write(added.files().get(1), first);
    assertThatThrownBy(() -> archive.verify("g1-2")).isInstanceOf(SnapshotDamagedException.class);
    archive.deleteAllBut(0);
    assertThat(DurableFiles.list(home.resolve("archive"))).isEmpty();
  }
}
