package io.quorate.system.acceptance.access;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The expected permissions, read from {@code authorization.txt}. The file has a line for each route
 * and method, and a column for each kind of caller.
 */
record PermissionTable(List<Line> lines) {
  private static final String FILE = "authorization.txt";

  /**
   * One route or method.
   *
   * @param name as {@link Operations} has it
   * @param rule for whom it is
   * @param cells by column: whether it is allowed
   */
  record Line(String name, Rule rule, Map<String, Boolean> cells) {}

  /** For whom something is, when that is not a question of roles. */
  enum Rule {
    /** What the roles allow. */
    ROLES,
    /** For everybody: a token changes nothing, be it good or bad. */
    PUBLIC,
    /** For the cluster's own processes: a user's token is none there. */
    CLUSTER,
    /** The method is not served there. */
    ABSENT
  }

  static PermissionTable read() {
    try (InputStream file =
        Objects.requireNonNull(PermissionTable.class.getResourceAsStream(FILE), FILE)) {
      List<String> columns = List.of();
      List<Line> lines = new ArrayList<>();
      for (String text : new String(file.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
        if (text.isBlank() || text.startsWith("#")) {
          continue;
        }
        List<String> words = List.of(text.strip().split(" +"));
        if (columns.isEmpty()) {
          columns = words;
        } else {
          lines.add(line(words, columns));
        }
      }
      return new PermissionTable(lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Line line(List<String> words, List<String> columns) {
    int named = words.get(0).equals("http") ? 3 : 2;
    String name = String.join(" ", words.subList(0, named));
    List<String> rest = words.subList(named, words.size());
    if (rest.size() == 1) {
      return new Line(name, Rule.valueOf(rest.get(0).toUpperCase(Locale.ROOT)), Map.of());
    }
    if (rest.size() != columns.size()) {
      throw new IllegalStateException(name + " has " + rest.size() + " cells");
    }
    Map<String, Boolean> cells = new LinkedHashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      if (!rest.get(i).matches("[+-]")) {
        throw new IllegalStateException(name + ": what is " + rest.get(i));
      }
      cells.put(columns.get(i), rest.get(i).equals("+"));
    }
    return new Line(name, Rule.ROLES, cells);
  }
}
