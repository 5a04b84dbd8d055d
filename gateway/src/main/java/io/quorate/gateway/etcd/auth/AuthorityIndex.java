package io.quorate.gateway.etcd.auth;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CaBinding;
import io.quorate.internal.v1.SharedCaRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.sharing.ListDiff;
import io.quorate.proto.tls.ClientCa;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The client CAs of the catalog by their subject, and the tenants of bound names. It follows the
 * catalog by the tenants that have changed. One per event loop.
 */
final class AuthorityIndex {
  private final Map<X500Principal, Set<Authority>> bySubject = new HashMap<>();
  private final Map<Integer, List<Authority>> byTenant = new HashMap<>();
  private final Map<CaBinding, Integer> boundTenants = new HashMap<>();
  private List<TenantRecord> indexed = List.of();

  /**
   * One certificate of a client CA.
   *
   * @param der as the catalog stores it
   * @param tenantId whose record has it
   * @param shared null unless it belongs to a shared CA
   */
  record Authority(
      ClientCa ca,
      ByteString der,
      ByteString keyId,
      int tenantId,
      @Nullable SharedCaRecord shared) {
    static Authority of(ByteString der, TenantRecord tenant, @Nullable SharedCaRecord shared) {
      ClientCa ca = ClientCa.of(der);
      return new Authority(
          ca, der, KeyIds.ofSubject(ca.certificate()), tenant.getTenantId(), shared);
    }

    X500Principal subject() {
      return ca.certificate().getSubjectX500Principal();
    }
  }

  void update(List<TenantRecord> tenants) {
    ListDiff<TenantRecord> diff = ListDiff.of(indexed, tenants);
    diff.removed().forEach(this::remove);
    diff.added().forEach(this::add);
    indexed = tenants;
  }

  private void add(TenantRecord tenant) {
    List<Authority> authorities = new ArrayList<>();
    tenant.getClientCasList().forEach(der -> authorities.add(Authority.of(der, tenant, null)));
    for (SharedCaRecord shared : tenant.getSharedCasList()) {
      shared
          .getCertificatesList()
          .forEach(der -> authorities.add(Authority.of(der, tenant, shared)));
    }
    for (Authority authority : authorities) {
      bySubject.computeIfAbsent(authority.subject(), subject -> new HashSet<>()).add(authority);
      byTenant.put(tenant.getTenantId(), authorities);
    }
    tenant.getCaBindingsList().forEach(binding -> boundTenants.put(binding, tenant.getTenantId()));
  }

  private void remove(TenantRecord tenant) {
    for (Authority authority : byTenant.getOrDefault(tenant.getTenantId(), List.of())) {
      bySubject.computeIfPresent(
          authority.subject(),
          (subject, named) -> named.remove(authority) && named.isEmpty() ? null : named);
    }
    byTenant.remove(tenant.getTenantId());
    tenant.getCaBindingsList().forEach(boundTenants::remove);
  }

  /**
   * The authorities that may have issued a certificate. Many tenants use one subject, such as
   * kubeadm's {@code etcd-ca}, so the identifier of the key must match too where both have one.
   */
  List<Authority> possibleIssuers(X509Certificate client) {
    ByteString keyId = KeyIds.ofIssuer(client);
    return bySubject.getOrDefault(client.getIssuerX500Principal(), Set.of()).stream()
        .filter(one -> keyId.isEmpty() || one.keyId().isEmpty() || one.keyId().equals(keyId))
        .toList();
  }

  Optional<Integer> tenantOf(CaBinding binding) {
    return Optional.ofNullable(boundTenants.get(binding));
  }
}
