package io.quorate.gateway.etcd.auth;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.SharedCas;
import java.util.List;
import java.util.Optional;

/** The tenants of the newest catalog, by id and name. */
public final class TenantIndex {
  private final CatalogSource catalogs;

  public TenantIndex(CatalogSource catalogs) {
    this.catalogs = catalogs;
  }

  /** The newest catalog, as the same object until it changes. */
  public CatalogView view() {
    return catalogs.current();
  }

  void requireUnexpired() {
    catalogs.requireUnexpired();
  }

  public Optional<TenantRecord> find(int tenantId) {
    return catalogs.tenant(tenantId);
  }

  Optional<TenantRecord> find(String name) {
    return catalogs.tenants().find(name);
  }

  SharedCas sharedCas() {
    return find(Principal.SYSTEM_TENANT_ID).map(SharedCas::of).orElse(new SharedCas(List.of()));
  }
}
