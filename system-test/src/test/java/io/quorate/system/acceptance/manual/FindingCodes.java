package io.quorate.system.acceptance.manual;

import io.quorate.storage.data.raft.log.LogDamage;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Collects the codes of health findings from the servers' sources. It finds literals, constants of
 * the same file and the kinds of damage to a log, but no other computed code.
 */
final class FindingCodes {
  private static final Pattern CREATION =
      Pattern.compile(
          "(?:[fF]indings\\.(?:error|warning)\\(|new Finding\\([^,]+,|failed\\(\\s*Remedy\\.\\w+,)"
              + "\\s*(?:\"(\\w+)\"|([A-Z_]+),)");

  private FindingCodes() {}

  static SortedSet<String> all() throws IOException {
    SortedSet<String> codes = new TreeSet<>();
    for (String module : List.of("storage-node", "gateway", "cluster-model", "server-runtime")) {
      Path sources = Distribution.find().root().resolve(module).resolve("src/main/java");
      try (Stream<Path> files = Files.walk(sources)) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          String source = Files.readString(file);
          CREATION.matcher(source).results().forEach(found -> codes.add(code(found, source)));
        }
      }
    }
    for (LogDamage.Kind kind : LogDamage.Kind.values()) {
      codes.add(kind.name().toLowerCase(Locale.ROOT));
    }
    return codes;
  }

  private static String code(MatchResult creation, String source) {
    if (creation.group(1) != null) {
      return creation.group(1);
    }
    return Pattern.compile("String " + creation.group(2) + " = \"(\\w+)\"")
        .matcher(source)
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError("no constant for " + creation.group()))
        .group(1);
  }
}
