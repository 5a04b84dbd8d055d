package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class FolderParserTest {
  private static Map<String, Object> parse(ConfigFormat format, Map<String, String> values) {
    Map<String, KeyValue> keys = new TreeMap<>();
    values.forEach(
        (name, value) ->
            keys.put(name, new KeyValue(name.getBytes(UTF_8), value.getBytes(UTF_8), 1, 1, 1)));
    return new FolderParser(format, "data", List.of("application", "shop"), List.of("prod"))
        .parse(keys);
  }

  @Test
  void onlyASingleLineLosesItsLineBreak() {
    assertThat(parse(ConfigFormat.KEY_VALUE, Map.of("db/", "", "db/user", "$1\n", "pem", "a\nb\n")))
        .isEqualTo(Map.of("db.user", "$1", "pem", "a\nb\n"));
  }

  @Test
  void laterFilesReplaceListsAndMergeMaps() {
    Map<String, String> files =
        Map.of(
            "application.yml",
            "{hosts: [a, b], max-size: 1, pages: {404: x}, day: 2020-01-02}",
            "application-prod.yaml",
            "{hosts: [c], pages: {500: z}}",
            "shop.properties",
            "maxSize=größer",
            "shop-dev.yml",
            "day: never");
    assertThat(parse(ConfigFormat.FILES, files))
        .isEqualTo(
            Map.of(
                "hosts[0]",
                "c",
                "maxSize",
                "größer",
                "pages[404]",
                "x",
                "pages[500]",
                "z",
                "day",
                "2020-01-02"));
  }

  @Test
  void profilesSelectDocuments() {
    String text =
        "a: x\n---\nON: dev, prod\na: right\n---\nON: prod & eu\na: z"
            .replace("ON", "spring.config.activate.on-profile");
    assertThat(parse(ConfigFormat.YAML, Map.of("data", text))).isEqualTo(Map.of("a", "right"));
    assertThat(parse(ConfigFormat.PROPERTIES, Map.of("data", text.replace("---", "#---"))))
        .isEqualTo(Map.of("a", "right"));
  }

  @Test
  void anErrorQuotesNoValue() {
    for (String text :
        List.of(
            "a: [secret",
            "secret",
            "a: !!int secret",
            "a: &x [secret, *x]",
            "a: 1\na: secret",
            "a: !!java.io.File secret")) {
      assertThatThrownBy(() -> parse(ConfigFormat.YAML, Map.of("data", text)))
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageNotContaining("secret")
          .hasNoCause();
    }
  }
}
