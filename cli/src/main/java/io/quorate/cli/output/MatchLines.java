package io.quorate.cli.output;

import io.quorate.client.admin.KeyMatch;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.proto.bytes.RecordText;
import java.util.List;
import java.util.stream.Collectors;

/** The counts of a preview by prefix or pattern, in words. */
public final class MatchLines {
  private MatchLines() {}

  /** The requested prefixes and patterns; empty if there are none. */
  public static String ofSelectors(List<KeyMatch> selectors) {
    return lines("Selected keys", selectors);
  }

  /** The prefixes that have matched; empty if there are none. */
  public static String ofPrefixes(List<KeyMatch> prefixes) {
    return lines(
        prefixes.size() < KeyMatch.MAX_PREFIXES
            ? "Matched prefixes"
            : "The first %s matched prefixes".formatted(prefixes.size()),
        prefixes);
  }

  private static String lines(String heading, List<KeyMatch> matches) {
    return matches.isEmpty()
        ? ""
        : matches.stream()
            .map(MatchLines::line)
            .collect(Collectors.joining("", heading + ":\n", ""));
  }

  private static String line(KeyMatch match) {
    RestoreChanges changes = match.changes();
    return "  %s: %s %s%s%s%s%s\n"
        .formatted(
            RecordText.key(match.name()),
            match.keys(),
            match.keys() == 1 ? "key" : "keys",
            count(changes.undeleted(), "bring back"),
            count(changes.overwritten(), "change"),
            count(changes.deleted(), "delete"),
            count(changes.skipped(), "skip"));
  }

  private static String count(long keys, String verb) {
    return keys == 0 ? "" : ", %s to %s".formatted(keys, verb);
  }
}
