package io.quorate.cli.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.prefix.FollowedPrefix;
import io.quorate.client.Browse;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RecentChanges;
import io.quorate.client.ScanRequest;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the current and the earlier states of a prefix, with only the right to read it. */
record PrefixHistory(QuorateClient client, String prefix) {
  private static final int MAX_UNDONE_KEYS = 1_000;

  /**
   * An earlier state.
   *
   * @param replacedAt a revert to before this time returns to it
   */
  record Earlier(PrefixState state, Instant replacedAt) {}

  /** Unlike a live map, this has every acknowledged write. */
  PrefixState current() {
    return stateOf(client.kv().scan(ScanRequest.prefix(prefix.getBytes(UTF_8)).withSnapshot(true)));
  }

  PrefixState stateOf(Iterator<KeyValue> rows) {
    Map<String, byte[]> values = new TreeMap<>();
    rows.forEachRemaining(row -> set(values, row.key(), row));
    return PrefixState.of(values);
  }

  /**
   * Undoes the latest changes in memory until the state has one of these digests; empty if their
   * versions are gone.
   */
  Optional<Earlier> find(PrefixState current, List<String> digests) {
    Map<String, byte[]> values = new TreeMap<>(current.values());
    for (RecentChanges page :
        client
            .browse()
            .changes(prefix.getBytes(UTF_8), false, null, MAX_UNDONE_KEYS)
            .limit(1)
            .toList()) {
      for (RecentChanges.Item change : page.items()) {
        change.keys().forEach(key -> set(values, key.key(), before(key)));
        PrefixState earlier = PrefixState.of(values);
        if (digests.contains(earlier.digest())) {
          return Optional.of(new Earlier(earlier, change.time()));
        }
      }
    }
    return Optional.empty();
  }

  private @Nullable KeyValue before(RecentChanges.ChangedKey change) {
    return change.version() == 1
        ? null
        : client
            .browse()
            .history(change.key())
            .limit(MAX_UNDONE_KEYS)
            .filter(entry -> entry.revision() < change.revision())
            .findFirst()
            .map(Browse.HistoryEntry::record)
            .orElse(null);
  }

  private void set(Map<String, byte[]> values, byte[] key, @Nullable KeyValue row) {
    String name = new String(key, UTF_8).substring(prefix.length());
    if (row == null || FollowedPrefix.isFolder(row)) {
      values.remove(name);
    } else {
      values.put(name, row.requireValue());
    }
  }
}
