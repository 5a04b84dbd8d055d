package io.quorate.gateway.catalog;

import com.google.protobuf.Parser;
import io.quorate.internal.v1.DisplayNameBucket;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Reads the display names of a tenant's users from issuers. On its event loop only. */
public record DisplayNameReader(CatalogClient client, int tenantId) {
  /** Keeps a page of full buckets with the longest names below the size limit of a message. */
  private static final int PAGE_BUCKETS = 64;

  public Future<Optional<String>> of(String username) {
    return read(username, client::get);
  }

  /** Like {@link #of}, but it does not wait for the catalog's leader. */
  public Future<Optional<String>> poll(String username) {
    return read(username, client::poll);
  }

  private Future<Optional<String>> read(
      String username,
      BiFunction<String, Parser<DisplayNameBucket>, Future<Optional<DisplayNameBucket>>> lookup) {
    if (!ExternalAccess.isUser(username)) {
      return Future.succeededFuture(Optional.empty());
    }
    return lookup
        .apply(CatalogKeys.displayNames(tenantId, username), DisplayNameBucket.parser())
        .map(found ->
            found
                .map(bucket -> ExternalAccess.displayName(bucket, username))
                .filter(name -> !name.isEmpty()));
  }

  /** All display names, sorted by user. */
  public Future<Map<String, String>> all() {
    return addAll("", new TreeMap<>());
  }

  private Future<Map<String, String>> addAll(String after, Map<String, String> names) {
    return client
        .list(CatalogKeys.displayNames(tenantId), after, PAGE_BUCKETS)
        .compose(page -> {
          for (DisplayNameBucket bucket : CatalogClient.parse(page, DisplayNameBucket.parser())) {
            bucket
                .getEntriesList()
                .forEach(entry -> names.put(entry.getUsername(), entry.getDisplayName()));
          }
          return page.getMore()
              ? addAll(page.getRows(page.getRowsCount() - 1).getName(), names)
              : Future.succeededFuture(names);
        });
  }
}
