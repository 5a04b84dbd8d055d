package io.quorate.storage.admin;

import io.quorate.internal.v1.ClientCas;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.ClientCa;
import java.util.List;

/** Replaces the authorities whose certificates sign in to a tenant. Pure. */
final class ClientCaChanges {
  private ClientCaChanges() {}

  static TenantRecord apply(TenantRecord tenant, ClientCas wanted, CatalogTransaction catalog) {
    if (wanted.getTenantId() != tenant.getTenantId()) {
      throw ErrorCode.NOT_FOUND.error("there is no such tenant");
    }
    if (tenant.getShards() != 1 && wanted.getCertificatesCount() > 0) {
      throw QuorateException.invalid("only a tenant with one shard is served at the etcd port");
    }
    if (wanted.getCertificatesCount() > ClientCa.MAX_PER_TENANT) {
      throw QuorateException.invalid(
          "a tenant has at most " + ClientCa.MAX_PER_TENANT + " client CAs");
    }
    List<ClientCa> authorities = wanted.getCertificatesList().stream().map(ClientCa::of).toList();
    authorities.forEach(authority -> catalog.detail("client_ca", authority.fingerprint()));
    boolean isTaken =
        catalog.tenants().stream()
            .filter(other -> other.getTenantId() != tenant.getTenantId())
            .flatMap(other -> other.getClientCasList().stream())
            .map(ClientCa::of)
            .anyMatch(taken -> authorities.stream().anyMatch(taken::hasKeyOf));
    if (isTaken) {
      throw ErrorCode.CONFLICT.error(
          "another tenant has registered this client CA, so its certificates sign in there; each tenant needs an authority of its own");
    }
    return tenant.toBuilder()
        .clearClientCas()
        .addAllClientCas(wanted.getCertificatesList())
        .build();
  }
}
