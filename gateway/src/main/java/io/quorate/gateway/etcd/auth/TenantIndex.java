package io.quorate.gateway.etcd.auth;

import com.google.protobuf.ByteString;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.tls.ClientCa;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The tenants of the newest catalog, by id, name and client CA. One per event loop. */
public final class TenantIndex {
  private final CatalogSource catalogs;
  private List<TenantRecord> indexed = List.of();
  private Map<ByteString, Authority> authorities = Map.of();

  /** A client CA, and the tenant that its certificates sign in to. */
  record Authority(ClientCa ca, int tenantId) {}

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

  private void index(List<TenantRecord> tenants) {
    if (tenants.equals(indexed)) {
      return;
    }
    indexed = tenants;
    Map<ByteString, Authority> parsed = authorities;

    authorities = new HashMap<>();
    for (TenantRecord tenant : tenants) {

      for (ByteString der : tenant.getClientCasList()) {
        Authority known = parsed.get(der);

        authorities.put(
            der,
            new Authority(known == null ? ClientCa.of(der) : known.ca(), tenant.getTenantId()));
      }
    }
  }

  public Optional<TenantRecord> find(int tenantId) {
    return catalogs.tenant(tenantId);
  }

  Optional<TenantRecord> find(String name) {
    return catalogs.tenants().find(name);
  }

  /** The authorities with the name of a certificate's issuer. Many tenants may use one name. */
  List<Authority> named(X509Certificate client) {
    index(view().getTenantsList());
    return authorities.values().stream()
        .filter(
            authority ->
                authority
                    .ca()
                    .certificate()
                    .getSubjectX500Principal()
                    .equals(client.getIssuerX500Principal()))
        .toList();
  }

  /** Whether an authority is still registered for its tenant. */
  boolean has(ByteString der, int tenantId) {
    return find(tenantId).filter(tenant -> tenant.getClientCasList().contains(der)).isPresent();
  }
}
