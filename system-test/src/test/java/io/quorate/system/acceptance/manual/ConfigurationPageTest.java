package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.config.Setting;
import io.quorate.proto.config.Settings;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.MarkedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The tables of docs/CONFIGURATION.md are made from the definitions that the processes read their
 * files by: {@code -Ddocs.write=true} regenerates them.
 */
final class ConfigurationPageTest {
  private static List<Setting> settings(String part) {
    return switch (part) {
      case "all" -> Settings.OF_ALL;
      case "node" -> io.quorate.storage.config.NodeConfigFile.SETTINGS;
      case "gateway" -> io.quorate.gateway.server.GatewayConfigFile.SETTINGS;
      default -> throw new IllegalArgumentException(part);
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "node", "gateway"})
  void hasEachKey(String part) throws IOException {
    Path page = Distribution.find().root().resolve("docs/CONFIGURATION.md");
    MarkedText table = new MarkedText(page, part);
    if (Boolean.getBoolean("docs.write")) {
      table.replace(table(settings(part)));
    }
    assertThat(table.present()).isEqualTo(table(settings(part)));
  }

  private static String table(List<Setting> settings) {
    StringBuilder text = new StringBuilder("| Key | Default | Meaning |\n|---|---|---|");
    for (Setting setting : settings) {
      text.append(
          "\n| `%s` | %s | %s%s |"
              .formatted(
                  setting.key().replace("[]", ""),
                  initial(setting),
                  setting.meaning(),
                  range(setting)));
    }
    return text.toString();
  }

  private static String initial(Setting setting) {
    return setting.initial().isEmpty() ? "" : "`" + setting.initial() + "`";
  }

  private static String range(Setting setting) {
    return setting.max() == setting.min()
        ? ""
        : String.format(Locale.ROOT, " (%d to %d)", setting.min(), setting.max());
  }
}
