package io.quorate.gateway.catalog;

import com.google.protobuf.MessageLite;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import org.jspecify.annotations.Nullable;

/**
 * The entity tags of roles, users and client CAs. An older leader would ignore their conditions, so
 * a gateway offers and accepts them only when all nodes are upgraded.
 */
public final class RightsTags {
  private RightsTags() {}

  /** Returns null while a condition would be rejected, so that clients send none. */
  public static @Nullable String of(MessageLite content, CatalogSource catalogs) {
    return FormatLevel.OPERATIONS.isActiveIn(catalogs.current())
        ? DefinitionTags.of(content)
        : null;
  }

  /** Starts a change with the condition of a request, if it has one. */
  public static CatalogChange.Builder conditional(
      @Nullable String ifMatch, CatalogSource catalogs) {
    if (ifMatch == null) {
      return CatalogChange.newBuilder();
    }
    FormatLevel.OPERATIONS.require(catalogs.current(), "a conditional change of rights");
    return CatalogChange.newBuilder().setIfMatch(ifMatch);
  }
}
