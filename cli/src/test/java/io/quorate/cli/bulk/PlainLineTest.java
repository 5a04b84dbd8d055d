package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.bulk.RecordParser.ParsedRecord;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlainLineTest {
  private final RecordParser parser = new RecordParser();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"k1\",\"value\":\"\"}",
        "{\"key\":\"a key of some length\",\"value\":\"Zürich, 東京 and 🙂 in one value\"}",
        "{\"key\":{\"base64\":\"/w==\"},\"value\":{\"base64\":\"AAECAwQFBgcICQo=\"}}"
      })
  void itAgreesWithTheJsonParserWhicheverByteIsChanged(String text) throws IOException {
    byte[] line = text.getBytes(UTF_8);
    assertThat(PlainLine.parse(line, 0, line.length)).isNotNull();
    for (int at = 0; at < line.length; at++) {
      assertThat(PlainLine.parse(line, 0, at)).isNull();
      for (int other = 0; other < 256; other++) {
        byte[] changed = Arrays.copyOf(line, line.length);
        changed[at] = (byte) other;
        PlainLine plain = PlainLine.parse(changed, 0, changed.length);
        if (plain != null) {
          ParsedRecord json = parser.parseJson(changed, 0, changed.length);
          assertThat(plain.key()).isEqualTo(json.key());
          assertThat(plain.value()).isEqualTo(json.value());
        }
      }
    }
  }
}
