package io.quorate.model.backup;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.client.admin.RestoreComparison;
import io.quorate.internal.v1.RestoreCounts;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.model.kv.MatchTally;
import io.quorate.model.kv.RevertEffect;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Adds up the differences of a restore in place, within a group or over all groups. It keeps only
 * the first names of each effect. Not thread-safe.
 */
public final class RestoreTally {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final RestoreCounts.Builder counts = RestoreCounts.newBuilder();
  private final Map<RevertEffect, NavigableSet<ByteString>> names =
      new EnumMap<>(RevertEffect.class);
  private final MatchTally matches = new MatchTally();
  private long currentKeys;
  private String incomplete = "";
  private String failure = "";

  /** Counts a key of the state that is replaced, whether or not it differs. */
  public void addCurrentKey() {
    currentKeys++;
  }

  /** The counts by prefix and pattern, which only a preview fills. */
  public MatchTally matches() {
    return matches;
  }

  public void add(byte[] key, RevertEffect effect) {
    switch (effect) {
      case UNDELETE -> counts.setUndeleted(counts.getUndeleted() + 1);
      case OVERWRITE -> counts.setOverwritten(counts.getOverwritten() + 1);
      case DELETE -> counts.setDeleted(counts.getDeleted() + 1);
      case SKIP -> counts.setSkipped(counts.getSkipped() + 1);
      case NONE -> {
        return;
      }
    }
    name(ByteString.copyFrom(key), effect);
  }

  /** Counts a key that is skipped because a client has changed it during the restore. */
  public void addConflict(byte[] key) {
    add(key, RevertEffect.SKIP);
    counts.setConflicts(counts.getConflicts() + 1);
  }

  /** Turns keys that were added with an effect into conflicts, since their writes did not apply. */
  public void turnIntoConflicts(RevertEffect effect, long keys) {
    switch (effect) {
      case UNDELETE -> counts.setUndeleted(counts.getUndeleted() - keys);
      case OVERWRITE -> counts.setOverwritten(counts.getOverwritten() - keys);
      case DELETE -> counts.setDeleted(counts.getDeleted() - keys);
      case SKIP, NONE -> throw new IllegalArgumentException(effect + " writes nothing");
    }
    counts.setSkipped(counts.getSkipped() + keys).setConflicts(counts.getConflicts() + keys);
  }

  /** Adds a group's result. Of several reasons, the first is kept. */
  public void add(RestoreDifferences group) {
    counts.mergeFrom(sum(counts.build(), group.getCounts()));
    currentKeys += group.getCurrentKeys();
    matches.add(group);
    for (RestoreDifferences.Key key : group.getKeysList()) {
      name(key.getKey(), RevertEffect.valueOf(key.getEffect().toUpperCase(Locale.ROOT)));
    }
    incomplete = incomplete.isEmpty() ? group.getIncomplete() : incomplete;
    failure = failure.isEmpty() ? group.getFailure() : failure;
  }

  private void name(ByteString key, RevertEffect effect) {
    NavigableSet<ByteString> first = names.computeIfAbsent(effect, any -> new TreeSet<>(ORDER));
    first.add(key);
    if (first.size() > RestoreComparison.NAMED_KEYS) {
      first.remove(first.last());
    }
  }

  public RestoreDifferences result() {
    RestoreDifferences.Builder result =
        RestoreDifferences.newBuilder()
            .setCounts(counts)
            .setCurrentKeys(currentKeys)
            .addAllSelectors(matches.selectors())
            .addAllPrefixes(matches.prefixes())
            .setIncomplete(incomplete)
            .setFailure(failure);
    names.forEach((effect, keys) ->
        keys.forEach(key -> result.addKeysBuilder().setKey(key).setEffect(effect.text())));
    return result.build();
  }

  public static RestoreCounts sum(RestoreCounts one, RestoreCounts other) {
    return RestoreCounts.newBuilder()
        .setUndeleted(one.getUndeleted() + other.getUndeleted())
        .setOverwritten(one.getOverwritten() + other.getOverwritten())
        .setDeleted(one.getDeleted() + other.getDeleted())
        .setSkipped(one.getSkipped() + other.getSkipped())
        .setConflicts(one.getConflicts() + other.getConflicts())
        .build();
  }

  /** The counts in the form of the API. */
  public static RestoreChanges changes(RestoreCounts counts) {
    return new RestoreChanges(
        counts.getUndeleted(), counts.getOverwritten(), counts.getDeleted(), counts.getSkipped());
  }
}
