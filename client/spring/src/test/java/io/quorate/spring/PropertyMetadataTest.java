package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.DefaultValue;

final class PropertyMetadataTest {
  @Test
  void theMetadataAndTheGuideHaveEachPropertyWithItsDefault() throws IOException {
    Map<String, String> declared = new TreeMap<>();
    collect("quorate", QuorateProperties.class, declared);
    String guide = Files.readString(Path.of("../../docs/using/SPRING.md"));
    declared.forEach((name, value) ->
        assertThat(guide)
            .contains("| `%s` | %s |".formatted(name, value.isEmpty() ? "–" : "`" + value + "`")));

    Path file = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
    Map<String, String> described = new TreeMap<>();
    for (JsonNode property : new ObjectMapper().readTree(file.toFile()).path("properties")) {
      described.put(property.path("name").asText(), property.path("defaultValue").asText());
    }
    declared.put("management.health.quorate.enabled", "true");
    assertThat(described).isEqualTo(declared);
  }

  private static void collect(String prefix, Class<?> type, Map<String, String> defaults) {
    for (var member : type.getDeclaredConstructors()[0].getParameters()) {
      String name =
          prefix + "." + member.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
      DefaultValue value = member.getAnnotation(DefaultValue.class);
      if (member.getType().isRecord()) {
        collect(name, member.getType(), defaults);
      } else {
        defaults.put(name, value == null ? "" : String.join(",", value.value()));
      }
    }
  }
}
