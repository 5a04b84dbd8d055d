package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.io.ByteArrayResource;

final class FolderParserTest {
  private static Map<String, Object> parse(ConfigFormat format, Map<String, String> values) {
    return read(format, values).properties();
  }

  private static FolderState read(ConfigFormat format, Map<String, String> values) {
    Map<String, KeyValue> keys = new TreeMap<>();
    values.forEach((name, value) ->
        keys.put(name, new KeyValue(name.getBytes(UTF_8), value.getBytes(UTF_8), 1, 1, 1)));
    return new FolderParser(format, "data", List.of("application", "shop"), List.of("prod"))
        .parse(keys);
  }

  @Test
  void aPushedFileHasThePropertiesThatSpringReadsFromIt() throws IOException {
    String file =
        """
        admins: []
        limits: {}
        proxy: ~
        user: null
        hosts: [a, {ports: [x]}, [y]]
        routes: {"[/api/1/**]": {to: $1}, 404: gone, 2fa: app}
        motto: |
          two
          lines
        """;
    var pushed =
        new HashMap<>(Map.of("admins", "[]", "limits", "{}", "proxy", "~", "user", "null"));
    pushed.putAll(Map.of("hosts/0", "a", "hosts/1/ports/0", "x", "hosts/2/0", "y"));
    pushed.putAll(Map.of("routes/[/api/1/**]/to", "$1", "routes/404", "gone", "routes/2fa", "app"));
    pushed.put("motto", "two\nlines\n");
    var spring =
        (EnumerablePropertySource<?>)
            new YamlPropertySourceLoader()
                .load("file", new ByteArrayResource(file.getBytes(UTF_8)))
                .get(0);
    Map<String, Object> expected = new TreeMap<>();
    Stream.of(spring.getPropertyNames())
        .forEach(name -> expected.put(name, spring.getProperty(name)));
    // An empty map is no property under any version. Only the newest Spring Boot makes it one.
    expected.remove("limits", "");

    assertThat(parse(ConfigFormat.YAML_KEYS, pushed)).isEqualTo(expected);
    assertThat(parse(ConfigFormat.FILES, Map.of("application.yml", file))).isEqualTo(expected);
  }

  @Test
  void keysOfAnotherFormatGetAWarning() {
    var file = Map.of("application.yml", "a: 1");
    assertThat(read(ConfigFormat.YAML_KEYS, file).warnings())
        .singleElement()
        .asString()
        .contains("format=files", "key=application.yml");
    assertThat(read(ConfigFormat.FILES, file).warnings()).isEmpty();
    assertThat(read(ConfigFormat.FILES, Map.of("a", "1")).warnings()).hasSize(1);
    assertThat(read(ConfigFormat.YAML, Map.of("a", "1")).warnings()).hasSize(1);
  }

  @Test
  void onlyASingleLineLosesItsLineBreak() {
    assertThat(
            parse(
                ConfigFormat.YAML_KEYS,
                Map.of("db/", "", "db/user", "$1\n", "pem", "a\nb\n", "mode", "010")))
        .isEqualTo(Map.of("db.user", "$1", "pem", "a\nb\n", "mode", "010"));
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
