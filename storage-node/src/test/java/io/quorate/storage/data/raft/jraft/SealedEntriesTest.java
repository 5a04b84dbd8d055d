package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import io.quorate.proto.bytes.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class SealedEntriesTest {
  private static final LogEntry DATA = Entries.data(7, 3, "hello");

  private static byte[] seal(LogEntry entry) {
    ByteWriter sealed = new ByteWriter(64);
    SealedEntries.seal(entry).forEach(sealed::raw);
    return sealed.finish();
  }

  private static LogEntry open(byte[] stored) {
    return SealedEntries.open(stored);
  }

  @Test
  void anEntryHasTheseBytes() {
    assertThat(HexFormat.of().formatHex(seal(DATA)))
        .isEqualTo("5101bbd201000000080210031807320568656c6c6f7ba3f3fcefdccad0");
  }

  /** Entries with data are written without its encoder, and read without its decoder. */
  @Test
  @ExtendWith(JRaftChecklist.class)
  void allEntriesAreInTheEncodingOfJraft() {
    LogEntry empty = Entries.data(Long.MAX_VALUE, 1, "");
    LogEntry without = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    LogEntry part = Entries.data(9, 300, "x".repeat(1_000));
    part.getData().position(1).limit(501);
    for (LogEntry entry : List.of(DATA, empty, without, part, Entries.members(8, 3, "n1", "n2"))) {
      byte[] sealed = seal(entry);
      byte[] plain = LogEntryV2CodecFactory.getInstance().encoder().encode(entry);
      assertThat(Arrays.copyOfRange(sealed, 2, sealed.length - 8)).isEqualTo(plain);
      LogEntry read = open(sealed);
      assertThat(read).isEqualTo(LogEntryV2CodecFactory.getInstance().decoder().decode(plain));
    }
  }

  @Test
  void whatIsSealedIsRead() {
    LogEntry data = open(seal(DATA));
    assertThat(data.getId()).isEqualTo(DATA.getId());
    assertThat(Entries.text(data)).isEqualTo("hello");
    LogEntry members = Entries.members(8, 3, "n1", "n2");
    assertThat(open(seal(members)).getPeers()).isEqualTo(members.getPeers());
  }

  @Test
  void everyDamagedByteIsFound() {
    byte[] sealed = seal(DATA);
    for (int i = 0; i < sealed.length; i++) {
      byte[] damaged = sealed.clone();
      damaged[i] ^= 0x10;
      assertThat(open(damaged)).as("byte %d", i).isNull();
      assertThat(open(Arrays.copyOf(sealed, i))).as("%d bytes", i).isNull();
    }
  }

  @Test
  void entriesUnderJraftsChecksumAreRead() {
    LogEntry entry = Entries.data(7, 3, "hello");
    entry.setChecksum(entry.checksum());
    byte[] old = LogEntryV2CodecFactory.getInstance().encoder().encode(entry);
    assertThat(Entries.text(open(old))).isEqualTo("hello");
    int data = new String(old, StandardCharsets.ISO_8859_1).indexOf("hello");
    old[data] ^= 1;
    assertThat(open(old)).isNull();
  }
}
