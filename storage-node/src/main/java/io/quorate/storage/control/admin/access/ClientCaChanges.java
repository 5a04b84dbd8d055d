package io.quorate.storage.control.admin.access;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ClientCas;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.ClientCa;
import io.quorate.proto.tls.KeyProof;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replaces the authorities whose certificates sign in to a tenant. An authority decides whose keys
 * its clients reach. So an owner must prove its key, and a removed one stays reserved. Pure.
 */
public final class ClientCaChanges {
  /** Every gateway and node holds the reservations of all tenants. */
  static final int MAX_RESERVED = 32;

  private ClientCaChanges() {}

  public static TenantRecord apply(
      TenantRecord tenant, ClientCas wanted, CatalogTransaction catalog) {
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
    tenant.getClientCasList().stream()
        .filter(der -> !wanted.getCertificatesList().contains(der))
        .forEach(der -> catalog.detail("old_client_ca", ClientCa.of(der).fingerprint()));
    boolean isStaff = catalog.actor().getTenant().equals(Principal.SYSTEM_TENANT);
    if (!isStaff) {
      // This comes first, so that nobody without the key learns whether an authority is in use.
      requireProofs(tenant, authorities, wanted, catalog);
    }
    List<ByteString> keys = authorities.stream().map(ClientCa::keyDigest).toList();
    requireFree(keys, tenant, wanted.getTakeOver(), catalog);
    return tenant.toBuilder()
        .clearClientCas()
        .addAllClientCas(wanted.getCertificatesList())
        .clearReservedCaKeys()
        .addAllReservedCaKeys(
            ownKeys(tenant)
                .filter(key -> !keys.contains(key))
                .distinct()
                .limit(MAX_RESERVED)
                .toList())
        .build();
  }

  private static void requireProofs(
      TenantRecord tenant,
      List<ClientCa> authorities,
      ClientCas wanted,
      CatalogTransaction catalog) {
    if (wanted.getTakeOver()) {
      throw ErrorCode.PERMISSION_DENIED.error("only operators can take over a reserved authority");
    }
    if (wanted.getProofsCount() > ClientCa.MAX_PER_TENANT) {
      throw QuorateException.invalid("give at most one proof for each authority");
    }
    List<KeyProof> proofs =
        wanted.getProofsList().stream()
            .flatMap(der -> KeyProof.parse(der.toByteArray()).stream())
            .toList();
    String name = KeyProof.name(catalog.cluster().getClusterId(), tenant.getTenantId());
    authorities.stream()
        .filter(authority -> !tenant.getClientCasList().contains(authority.der()))
        .forEach(authority ->
            KeyProof.require(authority, proofs, name, Instant.ofEpochMilli(catalog.nowMs())));
  }

  /** Rejects keys that any other tenant trusts or has reserved, or that are shared. */
  static void requireFree(
      List<ByteString> keys, TenantRecord own, boolean takesOver, CatalogTransaction catalog) {
    catalog.tenants().stream()
        .filter(other -> other.getTenantId() != own.getTenantId())
        .forEach(other -> requireFreeOf(keys, other, takesOver, catalog));
  }

  private static void requireFreeOf(
      List<ByteString> keys, TenantRecord other, boolean takesOver, CatalogTransaction catalog) {
    if (other.getSharedCasList().stream().flatMap(SharedCaChanges::keys).anyMatch(keys::contains)) {
      throw ErrorCode.CONFLICT.error(
          "this client CA is shared; an operator binds its names to tenants with quorate etcd shared-ca bind");
    }
    if (trustedKeys(other).anyMatch(keys::contains)) {
      throw ErrorCode.CONFLICT.error(
          "another tenant has registered this client CA, so its certificates sign in there; use another authority, or remove it from that tenant first");
    }
    List<ByteString> kept =
        other.getReservedCaKeysList().stream().filter(key -> !keys.contains(key)).toList();
    if (kept.size() == other.getReservedCaKeysCount()) {
      return;
    }
    if (!takesOver) {
      throw ErrorCode.CONFLICT.error(
          "this client CA is reserved for the tenant that has removed it; an operator can move it and its clients here with --take-over");
    }
    // Each tenant's log gets a line that does not name the other.
    AuditLog.append(
        catalog,
        catalog
            .audit()
            .clone()
            .clearDetails()
            .setAction("client_ca.take_over")
            .setTarget("tenant/" + other.getName())
            .setTenant(other.getName())
            .setResult("ok"));
    catalog.put(other.toBuilder().clearReservedCaKeys().addAllReservedCaKeys(kept).build());
  }

  private static Stream<ByteString> trustedKeys(TenantRecord tenant) {
    return tenant.getClientCasList().stream().map(der -> ClientCa.of(der).keyDigest());
  }

  private static Stream<ByteString> ownKeys(TenantRecord tenant) {
    return Stream.concat(trustedKeys(tenant), tenant.getReservedCaKeysList().stream());
  }
}
