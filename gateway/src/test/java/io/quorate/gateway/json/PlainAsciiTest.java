package io.quorate.gateway.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlainAsciiTest {
  /** The other bytes are those that a borrow would affect first. */
  @ParameterizedTest
  @ValueSource(bytes = {' ', '#', ']', 0x7F})
  void everyByteIsRecognizedAtEveryPosition(byte others) {
    byte[] text = new byte[2 * Long.BYTES + 3];
    for (int at = 0; at < text.length; at++) {
      Arrays.fill(text, others);
      for (int value = 0; value < 256; value++) {
        text[at] = (byte) value;
        assertThat(PlainAscii.matches(text))
            .as("byte %d at %d", value, at)
            .isEqualTo(value >= 0x20 && value < 0x80 && value != '"' && value != '\\');
      }
    }
  }
}
