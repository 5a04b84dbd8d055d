package io.quorate.gateway.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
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
