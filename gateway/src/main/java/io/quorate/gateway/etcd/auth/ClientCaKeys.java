package io.quorate.gateway.etcd.auth;

import com.google.protobuf.ByteString;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.tls.ClientCa;
import io.quorate.proto.tls.TlsProviderChoice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether BoringSSL supports the keys of all client CAs. An authority with another kind of
 * key is likely to have clients with such keys too. Thread-safe.
 */
public final class ClientCaKeys {
  private static final Logger log = LoggerFactory.getLogger(ClientCaKeys.class);

  private final CatalogSource catalogs;

  // Guarded by this.
  private List<TenantRecord> checked = List.of();
  private Map<ByteString, Boolean> suitable = Map.of();
  private boolean allSuit = true;

  public ClientCaKeys(CatalogSource catalogs) {
    this.catalogs = catalogs;
  }

  @SuppressWarnings("ReferenceEquality") // A view keeps its list, and comparing contents is slow.
  public synchronized boolean suitBoringSsl() {
    CatalogView view = catalogs.current();
    if (view.getTenantsList() != checked) {
      checked = view.getTenantsList();
      Map<ByteString, Boolean> before = suitable;
      suitable = new HashMap<>();
      for (TenantRecord tenant : checked) {
        List<ByteString> all = new ArrayList<>(tenant.getClientCasList());
        tenant.getSharedCasList().forEach(shared -> all.addAll(shared.getCertificatesList()));
        for (ByteString der : all) {
          Boolean known = before.get(der);
          suitable.put(der, known != null ? known : check(der, tenant));
        }
      }
      allSuit = !suitable.containsValue(false);
    }
    return allSuit;
  }

  private static boolean check(ByteString der, TenantRecord tenant) {
    boolean suits = TlsProviderChoice.suitsBoringSsl(ClientCa.of(der).certificate());
    if (!suits) {
      log.warn(
          "etcd's port uses the JDK's slower TLS, because a client CA has no RSA, P-256 or P-384 key tenant={}",
          tenant.getName());
    }
    return suits;
  }
}
