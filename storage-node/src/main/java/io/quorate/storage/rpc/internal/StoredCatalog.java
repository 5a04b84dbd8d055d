package io.quorate.storage.rpc.internal;

import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.TenantDirectory;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.admin.CatalogReader;
import io.quorate.storage.catalog.CatalogContent;
import io.quorate.storage.catalog.CatalogRecord;
import io.quorate.storage.group.OwnKeys;
import java.util.List;
import java.util.Optional;

/** Reads the catalog from the own keys of group {@code meta}. Valid only during that read. */
public record StoredCatalog(OwnKeys keys, CatalogContent recent) implements CatalogReader {
  public StoredCatalog(OwnKeys keys) {
    this(keys, CatalogContent.EMPTY);
  }

  @Override
  public Optional<TenantDirectory> directory() {
    return Optional.of(
        (recent.checkedRevision() > keys.revision() ? recent : recent.advancedTo(keys)).tenants());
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
}
