package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.runtime.settings.Setting;
import io.quorate.runtime.settings.Settings;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.MarkedText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The tables of docs/reference/SETTINGS.md are made from the definitions that the processes read
 * their files by: {@code -Ddocs.write=true} regenerates them.
 */
final class ConfigurationPageTest {
  private static final long GIB = 1L << 30;

  private static List<Setting> settings(String part) {
    return switch (part) {
      case "all" -> Settings.OF_ALL;
      case "node" -> io.quorate.storage.platform.config.NodeConfigFile.SETTINGS;
      case "gateway" -> io.quorate.gateway.server.GatewayConfigFile.SETTINGS;
      default -> throw new IllegalArgumentException(part);
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "node", "gateway"})
  void hasEachKey(String part) throws IOException {
    Path page = Distribution.find().root().resolve("docs/reference/SETTINGS.md");
    MarkedText table = new MarkedText(page, part);
    if (Boolean.getBoolean("docs.write")) {
      table.replace(table(settings(part)));
    }
    assertThat(table.present()).isEqualTo(table(settings(part)));
  }

  private static String table(List<Setting> settings) {
    StringBuilder text =
        new StringBuilder("| Key | Default | Reload | Meaning |\n|---|---|---|---|");
    for (Setting setting : settings) {
      text.append(
          "\n| `%s` | %s | %s | %s%s |"
              .formatted(
                  setting.key().replace("[]", ""),
                  initial(setting),
                  setting.isReloadable() ? "yes" : "",
                  setting.meaning(),
                  range(setting)));
    }
    return text.toString();
  }

  private static String initial(Setting setting) {
    String text = Setting.withUnit(setting.key(), setting.initial());
    return text.isEmpty() ? "" : "`" + text + "`";
  }

  private static String range(Setting setting) {
    if (setting.max() == setting.min()) {
      return "";
    }
    String min = withUnit(setting, setting.min());
    if (setting.max() < outOfReach(setting)) {
      return " (" + min + " to " + withUnit(setting, setting.max()) + ")";
    }
    return setting.min() == 0 ? "" : " (at least " + min + ")";
  }

  /** A maximum of this size only guards against typing errors, so the page omits it. */
  private static long outOfReach(Setting setting) {
    if (setting.key().endsWith("_ms")) {
      return Duration.ofDays(365).toMillis();
    }
    return setting.key().contains("bytes") ? 1_024 * GIB : 1_000_000;
  }

  private static String withUnit(Setting setting, long value) {
    return Setting.withUnit(setting.key(), Long.toString(value));
  }
}
