package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;
import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.SharedCaChange;
import io.quorate.internal.v1.SharedCaRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.SharedCas;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.ClientCa;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sets and deletes the client CAs that serve many tenants. A removed key stays reserved, because a
 * client of such an authority may be able to get a certificate that passes as a proof of its key.
 * Pure.
 */
public final class SharedCaChanges {
  private static final int MAX_SHARED = 16;
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");

  private SharedCaChanges() {}

  /** Returns the tenant of a binding, or else the tenant {@code system}. */
  public static TenantRecord apply(SharedCaChange change, CatalogTransaction catalog) {
    String name = change.getName();
    return switch (change.getChangeCase()) {
      case PUT -> put(name, change.getPut(), catalog);
      case DELETE -> delete(name, catalog);
      case BIND -> CaBindings.bind(name, change.getBind(), catalog);
      case UNBIND -> CaBindings.unbind(name, change.getUnbind(), catalog);
      case CHANGE_NOT_SET -> throw QuorateException.invalid("this node does not know the change");
    };
  }

  private static TenantRecord put(
      String name, SharedCaChange.Put wanted, CatalogTransaction catalog) {
    catalog.describe("shared_ca.set", "shared-ca/" + name);
    FormatLevels.require(FormatLevel.FLEET, "a shared client CA", catalog);
    checkArgument(
        NAME.matcher(name).matches(),
        "a shared CA's name must be 1 to 63 characters of a-z, 0-9 and -, and not begin with -");
    checkArgument(
        wanted.getCertificatesCount() <= ClientCa.MAX_PER_TENANT,
        "a shared CA has at most " + ClientCa.MAX_PER_TENANT + " certificates");
    TenantRecord system = catalog.tenant(Principal.SYSTEM_TENANT);
    Optional<SharedCaRecord> current = SharedCas.of(system).find(name);
    SharedCaRecord next =
        SharedCaRecord.newBuilder()
            .setId(current.map(SharedCaRecord::getId).orElse(system.getLastSharedCaId() + 1))
            .setName(name)
            .addAllCertificates(wanted.getCertificatesList())
            .build();
    audit(current.orElse(SharedCaRecord.getDefaultInstance()), next, catalog);
    List<SharedCaRecord> others = others(system, name);
    if (others.size() >= MAX_SHARED) {
      throw conflict("the cluster has reached its limit of " + MAX_SHARED + " shared CAs");
    }
    List<ByteString> keys = keys(next).toList();
    for (SharedCaRecord other : others) {
      if (keys(other).anyMatch(keys::contains)) {
        throw conflict("the shared CA " + other.getName() + " has this authority's key already");
      }
    }
    ClientCaChanges.requireFree(keys, system, wanted.getTakeOver(), catalog);
    return replace(system, Stream.concat(others.stream(), Stream.of(next)).toList(), catalog);
  }

  /** The bindings stay in their tenants' records, but no later authority gets their id. */
  private static TenantRecord delete(String name, CatalogTransaction catalog) {
    catalog.describe("shared_ca.delete", "shared-ca/" + name);
    audit(require(name, catalog), SharedCaRecord.getDefaultInstance(), catalog);
    TenantRecord system = catalog.tenant(Principal.SYSTEM_TENANT);
    return replace(system, others(system, name), catalog);
  }

  private static List<SharedCaRecord> others(TenantRecord system, String name) {
    return system.getSharedCasList().stream().filter(ca -> !ca.getName().equals(name)).toList();
  }

  private static TenantRecord replace(
      TenantRecord system, List<SharedCaRecord> shared, CatalogTransaction catalog) {
    List<ByteString> inUse = shared.stream().flatMap(SharedCaChanges::keys).toList();
    List<ByteString> reserved =
        Stream.concat(
                system.getSharedCasList().stream().flatMap(SharedCaChanges::keys),
                system.getReservedCaKeysList().stream())
            .filter(key -> !inUse.contains(key))
            .distinct()
            .limit(ClientCaChanges.MAX_RESERVED)
            .toList();
    return catalog.update(
        system,
        system.toBuilder()
            .clearSharedCas()
            .addAllSharedCas(
                shared.stream().sorted(Comparator.comparing(SharedCaRecord::getName)).toList())
            .setLastSharedCaId(
                shared.stream()
                    .mapToInt(SharedCaRecord::getId)
                    .reduce(system.getLastSharedCaId(), Math::max))
            .clearReservedCaKeys()
            .addAllReservedCaKeys(reserved)
            .build());
  }

  private static void audit(
      SharedCaRecord before, SharedCaRecord after, CatalogTransaction catalog) {
    after
        .getCertificatesList()
        .forEach(der -> catalog.detail("client_ca", ClientCa.of(der).fingerprint()));
    before.getCertificatesList().stream()
        .filter(der -> !after.getCertificatesList().contains(der))
        .forEach(der -> catalog.detail("old_client_ca", ClientCa.of(der).fingerprint()));
  }

  static SharedCaRecord require(String name, CatalogTransaction catalog) {
    return SharedCas.of(catalog.tenant(Principal.SYSTEM_TENANT))
        .find(name)
        .orElseThrow(() -> notFound("there is no such shared CA; see quorate etcd shared-ca list"));
  }

  static Stream<ByteString> keys(SharedCaRecord ca) {
    return ca.getCertificatesList().stream().map(der -> ClientCa.of(der).keyDigest());
  }
}
