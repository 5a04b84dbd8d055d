package io.quorate.storage.background.backup.store;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out whether a store's files need a key: any backup, and the archive since the oldest backup
 * of its cluster. It remembers the keys of completed backups, so a search of a large store
 * continues after a timeout. Thread-safe; blocks.
 */
final class NeededKeys {
  private static final int MAX_CACHED = 100_000;

  private record Usage(Set<String> keyIds, long createdAtMs) {}

  private final Cache<String, Usage> completed =
      Caffeine.newBuilder()
          .maximumSize(MAX_CACHED)
          .expireAfterWrite(Duration.ofHours(1))
          .executor(Runnable::run)
          .build();

  /** Describes one of these keys that is needed, as in "key K, which backup B needs". */
  Optional<String> find(BackupStore store, List<String> keyIds) throws IOException {
    Map<String, Long> oldestMs = new HashMap<>();
    for (String backupId : store.backupIds()) {
      Usage usage = usage(store, backupId);
      Optional<String> needed = keyIds.stream().filter(usage.keyIds()::contains).findFirst();
      if (needed.isPresent()) {
        return Optional.of("key %s, which backup %s needs".formatted(needed.get(), backupId));
      }
      // Only backups without a cut continue with the archive's earlier layout.
      BackupId.parse(backupId)
          .ifPresent(
              id -> oldestMs.merge(id.cluster(), id.hasCut() ? usage.createdAtMs() : 0, Math::min));
    }
    for (String directory : store.files().directories()) {
      for (Map.Entry<String, Long> oldest : oldestMs.entrySet()) {
        if (ArchiveNames.isOf(directory, oldest.getKey())
            && (oldest.getValue() == 0 || !ArchiveNames.isLegacy(directory))) {
          String from = String.format(Locale.ROOT, "%013d", oldest.getValue());
          Optional<String> needed =
              find(store, directory, ArchiveNames.list(store.files(), directory, from), keyIds);
          if (needed.isPresent()) {
            return needed.map("key %s, which the archive needs"::formatted);
          }
        }
      }
    }
    return Optional.empty();
  }

  private Usage usage(BackupStore store, String backupId) throws IOException {
    String name = store.location() + "/" + backupId;
    Usage known = completed.getIfPresent(name);
    if (known != null) {
      return known;
    }
    Optional<Manifest> manifest = store.findManifest(backupId).filter(Manifest::matchesId);
    Set<String> keyIds = new HashSet<>();
    store.headersOf(backupId).forEach(header -> keyIds.add(header.keyId()));
    if (manifest.isEmpty()) {
      return new Usage(keyIds, BackupId.parse(backupId).map(BackupId::latestMs).orElse(0L));
    }
    keyIds.addAll(manifest.get().keyIds());
    Usage usage =
        new Usage(keyIds, Instant.parse(manifest.get().claimed().createdAt()).toEpochMilli());
    completed.put(name, usage);
    return usage;
  }

  /** Keys change rarely, so the files between two with the same key are not opened. */
  private static Optional<String> find(
      BackupStore store, String directory, List<String> names, List<String> keyIds)
      throws IOException {
    if (names.isEmpty()) {
      return Optional.empty();
    }
    Optional<String> first = store.keyIdOf(directory, names.get(0));
    Optional<String> last = store.keyIdOf(directory, names.get(names.size() - 1));
    Optional<String> found = first.filter(keyIds::contains).or(() -> last.filter(keyIds::contains));
    if (found.isPresent() || first.equals(last) || names.size() <= 2) {
      return found;
    }
    int middle = names.size() / 2;
    found = find(store, directory, names.subList(0, middle + 1), keyIds);
    return found.isPresent()
        ? found
        : find(store, directory, names.subList(middle, names.size()), keyIds);
  }
}
