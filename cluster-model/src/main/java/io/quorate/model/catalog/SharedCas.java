package io.quorate.model.catalog;

import io.quorate.internal.v1.CaBinding;
import io.quorate.internal.v1.SharedCaRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import java.util.List;
import java.util.Optional;

/** The client CAs that serve many tenants. The record of the tenant {@code system} has them. */
public record SharedCas(List<SharedCaRecord> all) {
  public static SharedCas of(TenantDirectory tenants) {
    return of(tenants.recordOrEmpty(Principal.SYSTEM_TENANT_ID));
  }

  public static SharedCas of(TenantRecord system) {
    return new SharedCas(system.getSharedCasList());
  }

  public Optional<SharedCaRecord> find(String name) {
    return all.stream().filter(ca -> ca.getName().equals(name)).findFirst();
  }

  /** The authority of a binding; empty if it was deleted, which voids the binding. */
  public Optional<SharedCaRecord> find(CaBinding binding) {
    for (SharedCaRecord ca : all) {
      if (ca.getId() == binding.getSharedCaId()) {
        return Optional.of(ca);
      }
    }
    return Optional.empty();
  }

  public static CaBinding binding(SharedCaRecord ca, String commonName) {
    return CaBinding.newBuilder().setSharedCaId(ca.getId()).setCommonName(commonName).build();
  }
}
