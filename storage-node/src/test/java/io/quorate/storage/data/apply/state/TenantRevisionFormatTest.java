package io.quorate.storage.data.apply.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class TenantRevisionFormatTest {
  private static final HexFormat HEX = HexFormat.of();

  @Test
  void hasItsGoldenBytes() {
    TenantRevision record = new TenantRevision(300, 5, 5, 2, List.of(new byte[] {'k'}));

    assertThat(HEX.formatHex(TenantRevision.storeKey(9)))
        .isEqualTo("00000000" + "0008" + "00000009");
    assertThat(HEX.formatHex(record.value()))
        .isEqualTo("01" + "ac02" + "05" + "02" + "01" + "01" + "016b");
    assertThat(TenantRevision.read(record.value())).usingRecursiveComparison().isEqualTo(record);
  }

  @Test
  void unknownKeysDifferFromNoKeys() {
    assertThat(TenantRevision.read(HEX.parseHex("010100000000")).keys()).isNull();
    assertThat(TenantRevision.read(HEX.parseHex("010100000100")).keys()).isEmpty();
  }

  @Test
  void aLaterFormatIsRejected() {
    assertThatThrownBy(() -> TenantRevision.read(HEX.parseHex("030100000000")))
        .hasMessageContaining("format 3");
  }

  @Test
  void aCompactionForClientsHasItsGoldenBytes() {
    TenantRevision record = new TenantRevision(300, 5, 3, 0, null);

    assertThat(HEX.formatHex(record.value()))
        .isEqualTo("02" + "ac02" + "05" + "00" + "00" + "00" + "03");
    assertThat(TenantRevision.read(record.value())).isEqualTo(record);
  }
}
