package io.quorate.storage.control.catalog;

import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.cluster.catalog.CatalogContent;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.control.admin.transaction.CatalogReader;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.group.OwnKeys;
import io.quorate.storage.data.mvcc.MvccStore.Change;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the catalog from the own keys of group {@code meta}. Valid only during that read. */
public record StoredCatalog(OwnKeys keys, CatalogContent recent) implements CatalogReader {
  private static final byte[] START = CatalogKeys.bytes(CatalogKeys.VIEW_START);
  private static final byte[] END = CatalogKeys.bytes(CatalogKeys.VIEW_END);

  public StoredCatalog(OwnKeys keys) {
    this(keys, CatalogContent.EMPTY);
  }

  @Override
  public Optional<TenantDirectory> directory() {
    return Optional.of((recent.checkedRevision() > keys.revision() ? recent : content()).tenants());
  }

  @Override
  public Optional<CatalogRecord> get(String name) {
    return keys.get(CatalogKeys.bytes(name)).map(CatalogRecord::of);
  }

  @Override
  public List<CatalogRecord> list(String prefix, String after, int limit) {
    // A name's immediate successor is that name with a zero byte appended.
    String start = after.compareTo(prefix) < 0 ? prefix : after + "\0";
    byte[] end = KeyPrefix.end(CatalogKeys.bytes(prefix));
    return keys.list(CatalogKeys.bytes(start), end, limit).stream().map(CatalogRecord::of).toList();
  }

  /**
   * Advances the recent content to this read. All records are read only if the history lacks the
   * changes.
   */
  public CatalogContent content() {
    Optional<List<Change>> history =
        recent.isEmpty() ? Optional.empty() : keys.changes(START, END, recent.checkedRevision());
    if (history.isEmpty()) {
      return CatalogContent.of(
          keys.revision(),
          keys.list(START, END, Integer.MAX_VALUE).stream().map(CatalogRecord::of).toList());
    }
    NavigableMap<String, Optional<CatalogRecord>> changes = new TreeMap<>();
    long lastRevision = 0;
    for (Change change : history.get()) {
      byte[] key = StoreKeys.keyOf(change.key());
      changes.put(
          new String(key, StandardCharsets.UTF_8),
          Optional.ofNullable(change.next())
              .map(version -> CatalogRecord.of(version.entry(key, 0))));
      lastRevision = change.revision();
    }
    return recent.with(changes, lastRevision, keys.revision());
  }
}
