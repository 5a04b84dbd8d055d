package io.quorate.system.acceptance.resend;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A resource of this package: lines below headings in brackets, and comments after {@code #}. */
record Table(Map<String, List<String>> sections) {
  static Table read(String name) throws IOException {
    Map<String, List<String>> sections = new LinkedHashMap<>();
    List<String> lines = new ArrayList<>();
    try (InputStream in = Table.class.getResourceAsStream(name)) {
      for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        if (line.startsWith("[")) {
          lines = new ArrayList<>();
          sections.put(line.substring(1, line.length() - 1), lines);
        } else if (!line.isBlank() && !line.startsWith("#")) {
          lines.add(line);
        }
      }
    }
    return new Table(sections);
  }

  List<String> lines(String heading) {
    return sections.get(heading);
  }

  /** The comma-separated names of a section. */
  List<String> names(String heading) {
    return lines(heading).stream().flatMap(line -> List.of(line.split(", *")).stream()).toList();
  }
}
