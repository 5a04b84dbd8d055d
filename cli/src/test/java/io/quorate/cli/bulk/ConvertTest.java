package io.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What etcd 3.4.23 has written of one state, in two ways. */
class ConvertTest {
  @TempDir Path home;

  private Path unpacked(String name) throws IOException {
    try (InputStream in =
        new GZIPInputStream(ConvertTest.class.getResourceAsStream("etcd-3.4-" + name + ".gz"))) {
      return Files.write(home.resolve(name), in.readAllBytes());
    }
  }

  private Cli.Result convert(Path file) {
    return new Cli(home).run("kv", "convert", file.toString());
  }

  @Test
  void aSnapshotOfEtcdHasWhatItsKeysAre() throws IOException {
    Cli.Result keys = convert(unpacked("get.json"));
    Cli.Result snapshot = convert(unpacked("snapshot.db"));
    assertThat(keys.code()).as(keys.err()).isZero();
    List<String> lines = keys.out().lines().toList();
    assertThat(lines)
        .hasSize(325)
        .contains(
            "{\"key\":\"app/0001\",\"value\":\"value 1 value 1 value 1 value 1 \"}",
            "{\"key\":\"app/0003\",\"value\":\"new 3\"}",
            "{\"key\":\"größe/\\uD83D\\uDD11\",\"value\":\"Käse\"}",
            "{\"key\":{\"base64\":\"/wA=\"},\"value\":{\"base64\":\"AP8=\"}}")
        .anyMatch(line -> line.startsWith("{\"key\":\"locks/x\",\"value\":\"held\",\"lease\":\""))
        .noneMatch(line -> line.contains("app/0005"));
    assertThat(snapshot.code()).as(snapshot.err()).isZero();
    assertThat(snapshot.out().lines()).containsExactlyInAnyOrderElementsOf(lines);
  }

  @Test
  void aDamagedSnapshotSaysSo() throws IOException {
    Path file = unpacked("snapshot.db");
    byte[] whole = Files.readAllBytes(file);
    byte[] changed = whole.clone();
    changed[whole.length / 2] ^= 1;
    for (byte[] bytes : List.of(changed, Arrays.copyOf(whole, whole.length / 2))) {
      Files.write(file, bytes);
      Cli.Result result = convert(file);
      assertThat(result.code()).isEqualTo(1);
      assertThat(result.err()).contains("the etcd snapshot is damaged: ");
    }
  }

  /** A copy of etcd's database file has no checksum. */
  @ParameterizedTest
  @CsvSource({"1, its pages form a cycle", "2, a page points outside of itself"})
  void damageIsFoundWithoutAChecksum(short pageKind, String reason) throws IOException {
    Path file = unpacked("snapshot.db");
    byte[] whole = Files.readAllBytes(file);
    ByteBuffer pages = ByteBuffer.wrap(Arrays.copyOf(whole, whole.length - 32));
    pages.order(ByteOrder.LITTLE_ENDIAN);
    for (int page = 2, at = page * 4096; at < pages.limit(); page++, at += 4096) {
      if (pages.getLong(at) != page || pages.getShort(at + 8) != pageKind) {
        continue;
      }
      // Of the first element: a branch's child, or the length of a leaf's value.
      if (pageKind == 1) {
        pages.putLong(at + 24, page);
      } else {
        pages.putInt(at + 28, 1 << 20);
      }
    }
    Files.write(file, pages.array());
    assertThat(convert(file).err()).contains("the etcd snapshot is damaged: " + reason);
  }

  @Test
  void anEmptyRangeOfEtcdHasNoRecords() throws IOException {
    Path file = home.resolve("empty.json");
    Files.writeString(file, "{\"header\":{\"revision\":1,\"raft_term\":2}}\n");
    Cli.Result result = convert(file);
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out()).isEmpty();

    // With --count-only, the range is not empty.
    Files.writeString(file, "{\"header\":{\"revision\":9},\"count\":3}\n");
    assertThat(convert(file).code()).isEqualTo(1);
  }

  @Test
  void keysOfConsul() throws IOException {
    Path file = home.resolve("consul.json");
    String json =
        "\uFEFF[\n\t{\"key\": \"app/größe\", \"flags\": 0, \"value\": \"S8Okc2U=\"},"
            + " {\"key\": \"app/\", \"flags\": 0, \"value\": \"\"}]";
    Files.write(file, json.getBytes(StandardCharsets.UTF_8));
    assertThat(convert(file).out())
        .isEqualTo(
            "{\"key\":\"app/größe\",\"value\":\"Käse\"}\n{\"key\":\"app/\",\"value\":\"\"}\n");
    Files.writeString(file, "nothing of the kind");
    Cli.Result result = convert(file);
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("is not an etcd snapshot, etcd JSON or Consul export");
  }
}
