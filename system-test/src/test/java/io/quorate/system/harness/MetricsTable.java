package io.quorate.system.harness;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Quorate's own metrics of a process, as documentation, from what its {@code /metrics} says. */
public final class MetricsTable {
  private static final Pattern HELP = Pattern.compile("(?m)^# HELP (quorate_\\w+) (.*)$");
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"([^\"]*)\"");

  private MetricsTable() {}

  public static String of(String scrape) {
    Map<String, String> rows = new TreeMap<>();
    Matcher help = HELP.matcher(scrape);
    while (help.find()) {
      String name = help.group(1);
      if (!name.endsWith("_max")) {
        rows.put(
            name,
            "| `%s` | %s | %s | %s |"
                .formatted(name, type(scrape, name), labels(scrape, name), help.group(2)));
      }
    }
    return "| Metric | Type | Labels and their values | Meaning |\n|---|---|---|---|\n"
        + String.join("\n", rows.values());
  }

  private static String type(String scrape, String name) {
    Matcher type = Pattern.compile("(?m)^# TYPE " + name + " (\\w+)$").matcher(scrape);
    return type.find() ? type.group(1) : "";
  }

  private static String labels(String scrape, String name) {
    Map<String, Set<String>> labels = new TreeMap<>();
    Matcher samples =
        Pattern.compile("(?m)^" + name + "(_bucket|_count|_sum)?(\\{[^}]*})").matcher(scrape);
    while (samples.find()) {
      Matcher label = LABEL.matcher(samples.group(2));
      while (label.find()) {
        labels.computeIfAbsent(label.group(1), key -> new TreeSet<>()).add(label.group(2));
      }
    }
    labels.remove("le");
    return labels.entrySet().stream()
        .map(label -> "`" + label.getKey() + "`" + values(label.getKey(), label.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static String values(String label, Set<String> values) {
    return Set.of("group", "tenant_id", "version").contains(label)
        ? ""
        : ": " + String.join(", ", values);
  }
}
