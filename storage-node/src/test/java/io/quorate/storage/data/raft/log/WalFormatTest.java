package io.quorate.storage.data.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes on disk: what a node wrote, the next release must read. */
class WalFormatTest {
  private static final String HEADER =
      "5157414c53454731" // magic
          + "c33490df" // crc32c
          + "00000002" // version
          + "0000000000000007" // incarnation
          + "000000000000002a" // number
          + "00000000000003e9" // first sequence
          + "00".repeat(24);
  private static final String RECORD =
      "e22f70a1" // crc32c
          + "00000005" // length
          + "0000000000000007" // incarnation
          + "00000000000003e9" // sequence
          + "68656c6c6f" // payload
          + "000000";

  private static final LogChange PAYLOAD =
      new LogChange("he".getBytes(UTF_8), List.of("l".getBytes(UTF_8), "lo".getBytes(UTF_8)));

  @Test
  void aHeaderHasTheseBytes() {
    assertThat(HexFormat.of().formatHex(WalFormat.header(7, 42, 1001))).isEqualTo(HEADER);
    assertThat(WalFormat.header(bytes(HEADER)))
        .isEqualTo(new WalFormat.Header(WalFormat.VERSION, 7, 42, 1001));
  }

  @Test
  void aRecordHasTheseBytes() {
    byte[] header = WalFormat.recordHeader(7, 1001, PAYLOAD);
    assertThat(HexFormat.of().formatHex(header)).isEqualTo(RECORD.substring(0, 48));
    assertThat(WalFormat.recordBytes(PAYLOAD.bytes())).isEqualTo(RECORD.length() / 2);
    WalFormat.Entry entry = WalFormat.record(bytes(RECORD), 0, 7);
    assertThat(entry).isEqualTo(new WalFormat.Entry(1001, 24, 5, 32));
  }

  private static String hex(LogChange change) {
    change.number(9);
    StringBuilder hex = new StringBuilder(HexFormat.of().formatHex(change.head()));
    change.entries().forEach(entry -> hex.append(HexFormat.of().formatHex(entry)));
    return hex.toString();
  }

  @Test
  void changesHaveTheseBytes() {
    String group = "000000050000000000000009";
    List<GroupLog.Entry> entries =
        List.of(
            new GroupLog.Entry(new byte[] {0x0a}, false),
            new GroupLog.Entry(new byte[] {0x0b, 0x0c}, true));
    assertThat(hex(LogChange.append(5, 3, entries)))
        .isEqualTo(
            "45" + group + "0000000000000003" + "00000002" + "00000001" + "80000002" + "0a0b0c");
    assertThat(hex(LogChange.copy(5, 3, entries.get(1))))
        .isEqualTo("4d" + group + "0000000000000003" + "00000001" + "80000002" + "0b0c");
    assertThat(hex(LogChange.to(LogChange.DROP_PREFIX, 5, 3)))
        .isEqualTo("50" + group + "0000000000000003");
    assertThat(hex(LogChange.to(LogChange.DROP_SUFFIX, 5, 3)))
        .isEqualTo("53" + group + "0000000000000003");
    assertThat(hex(LogChange.to(LogChange.RESET, 5, 3)))
        .isEqualTo("52" + group + "0000000000000003");
    assertThat(hex(LogChange.vote(5, new Vote(3, "n1"))))
        .isEqualTo("56" + group + "0000000000000003" + "6e31");
    assertThat(hex(LogChange.create(5, "g1"))).isEqualTo("47" + group + "6731");
    assertThat(hex(LogChange.destroy(5))).isEqualTo("44" + group);
  }

  @Test
  void aTableHasTheseBytes() {
    LogIndex index = new LogIndex(ByteBuffer::allocate);
    for (LogChange change :
        List.of(
            LogChange.create(5, "g1"),
            LogChange.to(LogChange.RESET, 5, 3),
            LogChange.vote(5, new Vote(7, "n1")))) {
      index.number(change);
      index.apply(ByteBuffer.wrap(change.head()), 1, 100);
    }
    String table =
        "54"
            + "00000000"
            + "0000000000000000" // of all groups
            + "00000001" // groups
            + "00000005" // number
            + "0000000000000002" // changes
            + "0000000000000003" // first index
            + "0000000000000002" // last index
            + "0000000000000007" // term
            + "00026731" // group id
            + "00026e31"; // voted for
    assertThat(HexFormat.of().formatHex(index.table().head())).isEqualTo(table);
    LogIndex read = new LogIndex(ByteBuffer::allocate);
    read.apply(bytes(table), 2, 100);
    assertThat(HexFormat.of().formatHex(read.table().head())).isEqualTo(table);
  }

  @Test
  void noFlippedBitIsOverlooked() {
    for (int bit = 0; bit < 8 * WalFormat.HEADER_BYTES; bit++) {
      assertThat(WalFormat.header(flipped(HEADER, bit))).as("bit %d", bit).isNull();
    }
    for (int bit = 0; bit < 8 * (WalFormat.RECORD_HEADER_BYTES + PAYLOAD.bytes()); bit++) {
      assertThat(WalFormat.record(flipped(RECORD, bit), 0, 7)).as("bit %d", bit).isNull();
    }
  }

  @Test
  void aRecordOfAnotherIncarnationIsNone() {
    assertThat(WalFormat.record(bytes(RECORD), 0, 8)).isNull();
    assertThat(WalFormat.record(ByteBuffer.allocate(64), 0, 1)).isNull();
  }

  @Test
  void aCutRecordIsNone() {
    byte[] whole = HexFormat.of().parseHex(RECORD);
    for (int length = 0; length < WalFormat.RECORD_HEADER_BYTES + PAYLOAD.bytes(); length++) {
      assertThat(WalFormat.record(ByteBuffer.wrap(whole, 0, length).slice(), 0, 7)).isNull();
    }
  }

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }

  private static ByteBuffer flipped(String hex, int bit) {
    ByteBuffer bytes = bytes(hex);
    return bytes.put(bit / 8, (byte) (bytes.get(bit / 8) ^ 1 << bit % 8));
  }
}
