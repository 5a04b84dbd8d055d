package io.quorate.gateway.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SelectedKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.kv.KeySelector;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The prefixes and patterns of a request, once they are checked. Pure.
 *
 * @param commonPrefix what all keys that can match begin with
 */
record RequestedKeys(SelectedKeys selected, ByteString commonPrefix) {
  /**
   * Returns empty for a request without either list. A list that selects nothing is rejected, since
   * it must not come to mean all keys.
   */
  static Optional<RequestedKeys> of(
      byte @Nullable [] prefix,
      @Nullable List<byte[]> prefixes,
      @Nullable List<byte[]> patterns,
      CatalogView catalog) {
    if (prefixes == null && patterns == null) {
      return Optional.empty();
    }
    SelectedKeys.Builder selected = SelectedKeys.newBuilder();
    if (prefix != null) {
      selected.addPrefixes(ByteString.copyFrom(prefix));
    }
    selected.addAllPrefixes(copies(prefixes)).addAllPatterns(copies(patterns));
    ByteString commonPrefix = KeySelector.of(selected.build()).commonPrefix();
    // A node of an earlier version would take all keys with the common prefix.
    FormatLevel.FLEET.require(catalog, KeySelector.FEATURE);
    return Optional.of(new RequestedKeys(selected.build(), commonPrefix));
  }

  /** As {@link #of}, for the texts of a restore's request. */
  static Optional<RequestedKeys> ofText(
      @Nullable String prefix,
      @Nullable List<String> prefixes,
      @Nullable List<String> patterns,
      CatalogView catalog) {
    return of(
        prefix == null ? null : prefix.getBytes(UTF_8), bytes(prefixes), bytes(patterns), catalog);
  }

  private static List<ByteString> copies(@Nullable List<byte[]> items) {
    return items == null ? List.of() : items.stream().map(ByteString::copyFrom).toList();
  }

  private static @Nullable List<byte[]> bytes(@Nullable List<String> texts) {
    return texts == null ? null : texts.stream().map(text -> text.getBytes(UTF_8)).toList();
  }
}
