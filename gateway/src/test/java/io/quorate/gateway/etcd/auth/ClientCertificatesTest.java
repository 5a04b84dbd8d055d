package io.quorate.gateway.etcd.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CaBinding;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SharedCaRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class ClientCertificatesTest {
  /** The client's certificate is valid for a year, and those of the authorities for a century. */
  private static final Instant VALID = Instant.parse("2027-06-01T00:00:00Z");

  private final CatalogView.Builder catalog = CatalogView.newBuilder();

  @Test
  void aCertificateSignsInAsItsCommonName() throws GeneralSecurityException {
    register(7, "ca.pem");

    assertThat(verify(VALID))
        .returns(7, ClientCertificates.Holder::tenantId)
        .returns("app", ClientCertificates.Holder::username);
  }

  @Test
  void aCertificateThatTwoTenantsVerifySignsInToNeither() throws GeneralSecurityException {
    register(7, "ca.pem");
    register(8, "same-key-ca.pem");

    assertThatThrownBy(() -> verify(VALID)).hasMessageContaining("authorities of several tenants");
  }

  @Test
  void anExpiredCertificateIsRejected() throws GeneralSecurityException {
    register(7, "ca.pem");

    assertThatThrownBy(() -> verify(Instant.parse("2029-01-01T00:00:00Z")))
        .hasMessageContaining("invalid client certificate: validity check failed");
  }

  @Test
  void theBindingOfASharedCaSelectsTheTenant() throws GeneralSecurityException {
    share("ca.pem");
    bind(7, 1, "other");
    bind(8, 2, "app");
    bind(9, 1, "app");

    assertThat(verify(VALID)).returns(9, ClientCertificates.Holder::tenantId);
  }

  @Test
  void aTenantWhoseKeyAlsoVerifiesACertificateOfASharedCaDoesNotGetIt()
      throws GeneralSecurityException {
    share("ca.pem");
    register(8, "same-key-ca.pem");
    assertThatThrownBy(() -> verify(VALID)).hasMessageContaining("bound to no tenant");

    bind(9, 1, "app");
    assertThat(verify(VALID)).returns(9, ClientCertificates.Holder::tenantId);
  }

  @Test
  void onlyAuthoritiesWithTheIssuersKeyIdAreTried() throws GeneralSecurityException {
    // Unlike app.pem, this certificate names the key of its issuer.
    X509Certificate client = read("same-key-ca.pem");
    ByteString der = ByteString.copyFrom(read("ca.pem").getEncoded());
    ByteString keyId = KeyIds.ofSubject(read("ca.pem"));
    assertThat(keyId).hasSize(20).isEqualTo(KeyIds.ofIssuer(client));
    // The same subject with another identifier; nothing verifies an authority's own signature.
    ByteString namesake =
        ByteString.copyFrom(
            der.toString(ISO_8859_1).replace(keyId.toString(ISO_8859_1), "x".repeat(20)),
            ISO_8859_1);
    catalog.addTenants(TenantRecord.newBuilder().setTenantId(7).addClientCas(namesake));
    catalog.addTenants(TenantRecord.newBuilder().setTenantId(8).addClientCas(der));
    AuthorityIndex index = new AuthorityIndex();

    index.update(catalog.build().getTenantsList());
    assertThat(index.possibleIssuers(client)).extracting(one -> one.tenantId()).containsExactly(8);
    index.update(catalog.removeTenants(1).build().getTenantsList());
    assertThat(index.possibleIssuers(client)).isEmpty();
  }

  private void share(String authority) throws GeneralSecurityException {
    catalog.addTenants(
        TenantRecord.newBuilder()
            .setTenantId(Principal.SYSTEM_TENANT_ID)
            .addSharedCas(
                SharedCaRecord.newBuilder()
                    .setId(1)
                    .addCertificates(ByteString.copyFrom(read(authority).getEncoded()))));
  }

  private void bind(int tenantId, int sharedCaId, String name) {
    catalog.addTenants(
        TenantRecord.newBuilder()
            .setTenantId(tenantId)
            .addCaBindings(CaBinding.newBuilder().setSharedCaId(sharedCaId).setCommonName(name)));
  }

  private void register(int tenantId, String authority) throws GeneralSecurityException {
    catalog.addTenants(
        TenantRecord.newBuilder()
            .setTenantId(tenantId)
            .addClientCas(ByteString.copyFrom(read(authority).getEncoded())));
  }

  private ClientCertificates.Holder verify(Instant now) throws GeneralSecurityException {
    TenantIndex tenants = new TenantIndex(new FixedCatalog(catalog.build()));
    return new ClientCertificates(tenants, Clock.fixed(now, ZoneOffset.UTC))
        .verify(read("app.pem"), first -> {});
  }

  private record FixedCatalog(CatalogView current) implements CatalogSource {
    @Override
    public void suspectStale() {
      throw new AssertionError("nothing is routed");
    }
  }

  private static X509Certificate read(String name) throws GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(ClientCertificatesTest.class.getResourceAsStream(name));
  }
}
