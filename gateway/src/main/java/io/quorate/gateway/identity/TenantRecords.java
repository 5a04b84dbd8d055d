package io.quorate.gateway.identity;

import com.google.protobuf.Parser;
import io.quorate.client.admin.UserRequests.Page;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.catalog.RightsTags;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.TenantRecord;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Users, API keys and sessions in the catalog, which belong to one tenant each. */
record TenantRecords(CatalogSource catalogs, CatalogClient client) {
  private static final int USUAL_PAGE = 100;

  /** The tenant that a request names, or else the caller's own. */
  TenantRecord tenantOf(Call<?> call, @Nullable String tenant) {
    return catalogs.tenantOf(call.caller(), tenant);
  }

  Future<CatalogChanged> change(Call<?> call, TenantRecord tenant, IdentityChange.Builder change) {
    return change(call, tenant, change, null);
  }

  /** Changes a user on the condition of an {@code If-Match}, if there is one. */
  Future<CatalogChanged> change(
      Call<?> call, TenantRecord tenant, IdentityChange.Builder change, @Nullable String ifMatch) {
    change.setTenant(tenant.getName()).setTenantId(tenant.getTenantId());
    return client.change(
        call.actor(), RightsTags.conditional(ifMatch, catalogs).setIdentity(change));
  }

  /**
   * Reads a page of records and converts them for the API.
   *
   * @param prefix of the record names; a page token is the last record's name without it
   */
  <T, R> Future<Page<R>> page(
      String prefix,
      Parser<T> parser,
      @Nullable Integer limit,
      @Nullable String token,
      Function<Stream<T>, Stream<R>> toInfo) {
    return client
        .list(
            prefix,
            token == null ? "" : prefix + token,
            Objects.requireNonNullElse(limit, USUAL_PAGE))
        .map(page ->
            new Page<>(
                toInfo.apply(CatalogClient.parse(page, parser).stream()).toList(),
                page.getMore() ? lastName(page).substring(prefix.length()) : null));
  }

  private static String lastName(ListCatalogResponse page) {
    return page.getRows(page.getRowsCount() - 1).getName();
  }
}
