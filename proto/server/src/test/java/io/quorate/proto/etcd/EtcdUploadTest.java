package io.quorate.proto.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.op.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class EtcdUploadTest {
  private static final String HEAD = "0000000000000009" + "00000000" + "00000001";
  private static final String ENTRY =
      "000000016b"
          + "0000000176"
          + "0000000000000009"
          + "0000000000000004"
          + "0000000000000002"
          + "0000000000000007";

  private static DataInputStream input(String hex) {
    return new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(hex)));
  }

  @Test
  void hasItsGoldenBytes() throws IOException {
    EtcdUpload head = new EtcdUpload(9, 0, 1);
    Entry entry = new Entry(new byte[] {'k'}, new byte[] {'v'}, 9, 4, 2, new Entry.End(-1, 7));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    head.write(new DataOutputStream(bytes));
    EtcdUpload.write(entry, new DataOutputStream(bytes));

    assertThat(HexFormat.of().formatHex(bytes.toByteArray())).isEqualTo("03" + HEAD + ENTRY);
    assertThat(EtcdUpload.read(input(HEAD))).isEqualTo(head);
    assertThat(EtcdUpload.readEntry(input(ENTRY))).usingRecursiveComparison().isEqualTo(entry);
  }

  @Test
  void aClaimedLengthIsNotAllocated() {
    assertThatThrownBy(() -> EtcdUpload.readEntry(input("7fffffff")))
        .hasMessageContaining("a key of more than");
  }
}
