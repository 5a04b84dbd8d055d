package io.quorate.proto.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules match Jackson's messages, so this test fails if an upgrade changes one. */
class JsonErrorsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"a\":[1|the JSON ends too early",
        "{\"a\":1,\"a\":2}|the member \"a\" appears twice",
        "{\"a\":\"x\ty\"}|a string has a tab, a line break or another control character; escape it",
        "{\"a\":\"C:\\dir\"}|a string has an unknown escape; write a backslash twice",
        "{\"a\":NaN}|NaN is not a JSON value; put text in double quotes",
        "{\"a\":yes}|yes is not a JSON value; put text in double quotes",
        "{\"a\":007}|a number is malformed",
        "{/* why */}|JSON has no comments",
        "{'a':1}|JSON needs double quotes",
        "{\"a\":1,}|unexpected }",
        "{\"a\":1]|unexpected ]"
      })
  void namesTheMistake(String json, String reason) {
    ObjectMapper mapper = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

    assertThat(JsonErrors.reason(catchIOException(() -> mapper.readTree(json)))).isEqualTo(reason);
  }
}
