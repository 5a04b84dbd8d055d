package io.quorate.runtime.settings;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorate.proto.config.ConfigException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Overrides the levels of Logback's configuration with those of the settings. For one thread at a
 * time.
 */
final class LogLevels {
  static final Setting LEVEL =
      Setting.text(
              "log.level",
              "Level of Quorate's own log lines: `error`, `warn`, `info` or `debug`; default: `info`")
          .reloadable();
  static final Setting LEVELS =
      Setting.text(
              "log.levels[]",
              "Levels of single Java packages, such as `com.alipay.sofa=info`. At `debug`, a library can log credentials")
          .reloadable();

  private static final List<String> NAMES =
      List.of("off", "error", "warn", "info", "debug", "trace");

  /** The level that each overridden logger had; null if it inherited one. */
  private final Map<Logger, @Nullable Level> original = new HashMap<>();

  /** The configured levels, by the name of the logger. */
  static Map<String, String> read(Settings settings) {
    Map<String, String> levels = new HashMap<>();
    settings
        .text(LEVEL.name())
        .filter(text -> !text.isBlank())
        .ifPresent(text -> levels.put("io.quorate", level(LEVEL, text)));
    if (!levels.isEmpty()) {
      // The log is the only response to SIGHUP.
      levels.put(LiveConfig.class.getName(), "info");
    }
    for (String entry : settings.list(LEVELS.name())) {
      String[] pair = entry.split("\\s*=\\s*", 2);
      if (pair.length < 2 || pair[0].isEmpty()) {
        throw new ConfigException(
            "log.levels has \"" + entry + "\"; write each entry as package=level");
      }
      levels.put(pair[0], level(LEVELS, pair[1]));
    }
    return levels;
  }

  private static String level(Setting setting, String text) {
    String name = text.strip().toLowerCase(Locale.ROOT);
    if (!NAMES.contains(name)) {
      throw new ConfigException(
          "%s has the level \"%s\"; it must be one of %s"
              .formatted(setting.name(), text, String.join(", ", NAMES)));
    }
    return name;
  }

  /** Replaces all earlier overrides. */
  void apply(Map<String, String> levels) {
    original.forEach(Logger::setLevel);
    original.clear();
    levels.forEach((name, level) -> {
      Logger logger = (Logger) LoggerFactory.getLogger(name);
      original.put(logger, logger.getLevel());
      logger.setLevel(Level.toLevel(level));
    });
  }
}
