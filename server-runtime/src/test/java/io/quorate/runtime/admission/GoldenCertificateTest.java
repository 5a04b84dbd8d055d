package io.quorate.runtime.admission;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MachineProof;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.ProofExtension;
import io.quorate.model.machine.MachineProofs;
import io.quorate.model.machine.MachineTokens;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** Version 1 of the extension with the machine key, in a certificate that OpenSSL has written. */
final class GoldenCertificateTest {
  private static final String GATEWAY_OF_H2 =
      """
      -----BEGIN CERTIFICATE-----
      MIICWzCCAgCgAwIBAgIUaiGSOZa3mn7xeZNjiF3w0KM1cZ4wCgYIKoZIzj0EAwIw
      MTEQMA4GA1UECwwHcXVvcmF0ZTEQMA4GA1UECwwHZ2F0ZXdheTELMAkGA1UEAwwC
      aDIwHhcNMjcwMTA1MDUwOTExWhcNMjcwNDA1MDUwOTExWjAxMRAwDgYDVQQLDAdx
      dW9yYXRlMRAwDgYDVQQLDAdnYXRld2F5MQswCQYDVQQDDAJoMjBZMBMGByqGSM49
      AgEGCCqGSM49AwEHA0IABADJQNzFQaO4OX4jrA0VqvNM+aHurm4+RI2rVPHIxC6l
      ofS+bs4rLcsWDxlXcvedXM4/VN/ETxeGE70c9MMNkEijgfUwgfIwgdAGIiqGSIb3
      FAG+QJN6gdYxg4we3RWBlG6CwluEsKoHg4r9KgEEgakEgaYKWzBZMBMGByqGSM49
      AgEGCCqGSM49AwEHA0IABKlQk1WjPhna4kgPyRztj+YlCiVKDqffjN2FvSKcR4mh
      ILdeIYXbZTTCPahgO2kPWBqVJqZsi8ChtEeJ74IBxsMSRzBFAiEAvKzes2QPACJT
      2CfUyTXaUZHnZayjdbzxSE+cTMz8KfsCIDL1lxBVMzpylNKA8cK5gS/y39zHpmnp
      gNBhLZKlzxR0MB0GA1UdDgQWBBQkcA90MDZPMwD3ZFD0J8Uqpu1R4TAKBggqhkjO
      PQQDAgNJADBGAiEAxj8tDkyXUD4zQI3/nYSh74uyvpYPBj3sqku5/VGott4CIQDq
      5ByRjOp9Ku5Y0i4wel4tUAQJg+9htUKX+TA87QTcyg==
      -----END CERTIFICATE-----
      """;
  private static final ByteString MACHINE_KEY =
      decode(
          "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEqVCTVaM+GdriSA/JHO2P5iUKJUoOp9+M3YW9IpxHiaEgt14hhdtlNMI9qGA7aQ9YGpUmpmyLwKG0R4nvggHGww==");
  private static final ByteString SIGNATURE =
      decode(
          "MEUCIQC8rN6zZA8AIlPYJ9TJNdpRkedlrKN1vPFIT5xMzPwp+wIgMvWXEFUzOnKU0oDxwrmBL/Lf3MemaemA0GEtkqXPFHQ=");

  @Test
  void itsMachineKeyIsRead() throws Exception {
    assertThat(MachineProofs.machineKey(golden())).contains(MACHINE_KEY);
  }

  @Test
  void itsExtensionIsWrittenAlike() throws Exception {
    MachineProof proof =
        MachineProof.newBuilder().setPublicKey(MACHINE_KEY).setSignature(SIGNATURE).build();

    assertThat(ProofExtension.of(proof)[0].getExtnValue().getEncoded())
        .isEqualTo(golden().getExtensionValue(MachineProofs.OID));
  }

  @Test
  void itsOwnerRecognizesItsRemovalButNotThatOfAPredecessor() throws Exception {
    PeerAdmission admission = new PeerAdmission(MachineList.EMPTY, false);
    CatalogView.Builder view = CatalogView.newBuilder();
    view.addRemovedMachinesBuilder().setName("h2").setKeyDigest(ByteString.copyFromUtf8("earlier"));
    admission.follow(view.build());
    assertThat(admission.isRemoved(golden())).isFalse();

    view.addRemovedMachinesBuilder().setName("h2").setKeyDigest(MachineTokens.digest(MACHINE_KEY));
    admission.follow(view.build());
    assertThat(admission.isRemoved(golden())).isTrue();
  }

  private static X509Certificate golden() throws CertificateException {
    return Pem.certificates(GATEWAY_OF_H2.getBytes(US_ASCII)).get(0);
  }

  private static ByteString decode(String base64) {
    return ByteString.copyFrom(Base64.getDecoder().decode(base64));
  }
}
