package io.quorate.storage.catalog;

import io.quorate.proto.op.Entry;
import java.nio.charset.StandardCharsets;

/**
 * One record of the catalog as it is stored.
 *
 * @param modRevision for guards: a change based on this record must fail if it was modified since
 */
public record CatalogRecord(String key, byte[] value, long modRevision) {

  /** Converts an entry of the own keys of group {@code meta}. */
  public static CatalogRecord of(Entry entry) {
    return new CatalogRecord(
        new String(entry.key(), StandardCharsets.UTF_8), entry.value(), entry.modRevision());
  }
}
