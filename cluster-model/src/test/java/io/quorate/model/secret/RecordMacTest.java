package io.quorate.model.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class RecordMacTest {
  private static final String KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
  private static final byte[] RECORD = "record".getBytes(UTF_8);

  private final MasterKeys keys = MasterKeys.parse(KEY);
  private final RecordMac mac = new RecordMac("manifest");

  @Test
  void theFormatIsStable() {
    assertThat(HexFormat.of().formatHex(mac.sign(keys, RECORD)))
        .isEqualTo(
            "01630dcd2966c43366f4e1a44c0db120a55f276862fdda887f60145e20130d9ed258167ccae13c662d");
  }

  @Test
  void verificationNamesTheKey() {
    MasterKeys rotated = MasterKeys.parse(MasterKeys.newKey() + "\n" + KEY);
    String old = keys.keyIds().get(0);

    assertThat(mac.verify(rotated, RECORD, mac.sign(keys, RECORD))).contains(old);
    assertThat(mac.verify(keys, RECORD, mac.sign(rotated, old, RECORD))).contains(old);
    assertThat(mac.verify(keys, RECORD, mac.sign(rotated, RECORD))).isEmpty();
  }

  @Test
  void everyChangeIsDetected() {
    byte[] tag = mac.sign(keys, RECORD);

    assertThat(new RecordMac("takeover").verify(keys, RECORD, tag)).isEmpty();
    assertThat(mac.verify(keys, "recorb".getBytes(UTF_8), tag)).isEmpty();
    for (int i = 0; i < tag.length; i++) {
      byte[] changed = tag.clone();
      changed[i] ^= 1;
      assertThat(mac.verify(keys, RECORD, changed)).isEmpty();
      assertThat(mac.verify(keys, RECORD, Arrays.copyOf(tag, i))).isEmpty();
    }
  }
}
