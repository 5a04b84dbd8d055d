package io.quorate.model.kv;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.KeyMatch;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.internal.v1.RestoreCounts;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.RestoreDifferences.Match;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Counts the keys of a preview by the prefix or pattern that selects them, and by the prefix that
 * has matched. It keeps only the lowest matched prefixes, so their counts are exact, also in a sum
 * over groups. Not thread-safe.
 */
public final class MatchTally {
  private final Map<ByteString, Match.Builder> selectors = new LinkedHashMap<>();
  private final NavigableMap<ByteString, Match.Builder> prefixes =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  /** Lists each prefix and pattern in the result, even if it matches nothing. */
  public void expect(KeySelector selector) {
    selector.selectors().forEach(name -> selectors.computeIfAbsent(name, MatchTally::empty));
  }

  /** Counts a key, unless it does not match. */
  public void add(KeySelector selector, byte[] key, RevertEffect effect) {
    selector
        .match(key)
        .ifPresent(match -> {
          Match one = Match.newBuilder().setKeys(1).setCounts(counts(effect)).build();
          add(one, match.selector(), selectors);
          addPrefix(one, match.prefix());
        });
  }

  /** Adds a group's result. */
  public void add(RestoreDifferences group) {
    group.getSelectorsList().forEach(match -> add(match, match.getName(), selectors));
    group.getPrefixesList().forEach(match -> addPrefix(match, match.getName()));
  }

  private void addPrefix(Match more, ByteString name) {
    add(more, name, prefixes);
    if (prefixes.size() > KeyMatch.MAX_PREFIXES) {
      prefixes.remove(prefixes.lastKey());
    }
  }

  private static void add(Match more, ByteString name, Map<ByteString, Match.Builder> sums) {
    Match.Builder sum = sums.computeIfAbsent(name, MatchTally::empty);
    RestoreCounts counts = more.getCounts();
    RestoreCounts.Builder all = sum.setKeys(sum.getKeys() + more.getKeys()).getCountsBuilder();
    all.setUndeleted(all.getUndeleted() + counts.getUndeleted())
        .setOverwritten(all.getOverwritten() + counts.getOverwritten())
        .setDeleted(all.getDeleted() + counts.getDeleted())
        .setSkipped(all.getSkipped() + counts.getSkipped());
  }

  private static Match.Builder empty(ByteString name) {
    return Match.newBuilder().setName(name);
  }

  private static RestoreCounts.Builder counts(RevertEffect effect) {
    RestoreCounts.Builder counts = RestoreCounts.newBuilder();
    return switch (effect) {
      case UNDELETE -> counts.setUndeleted(1);
      case OVERWRITE -> counts.setOverwritten(1);
      case DELETE -> counts.setDeleted(1);
      case SKIP -> counts.setSkipped(1);
      case NONE -> counts;
    };
  }

  public List<Match> selectors() {
    return selectors.values().stream().map(Match.Builder::build).toList();
  }

  public List<Match> prefixes() {
    return prefixes.values().stream().map(Match.Builder::build).toList();
  }

  /** The counts in the form of the API. */
  public static List<KeyMatch> infos(List<Match> matches) {
    return matches.stream().map(MatchTally::info).toList();
  }

  private static KeyMatch info(Match match) {
    RestoreCounts counts = match.getCounts();
    return new KeyMatch(
        match.getName().toByteArray(),
        match.getKeys(),
        new RestoreChanges(
            counts.getUndeleted(),
            counts.getOverwritten(),
            counts.getDeleted(),
            counts.getSkipped()));
  }
}
