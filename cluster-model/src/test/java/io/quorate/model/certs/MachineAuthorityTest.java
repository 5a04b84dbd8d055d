package io.quorate.model.certs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.proto.tls.TrustManagers;
import io.vertx.core.Vertx;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an issuing authority signs, and who accepts it. */
final class MachineAuthorityTest {
  private final RootAuthority root = RootAuthority.create();
  private final KeyPair intermediateKeys = Signer.newKeys();
  private final KeyPair serverKeys = Signer.newKeys();
  private long serial;

  @Test
  void aClientsOldBundleAcceptsANewIssuer() throws Exception {
    List<X509Certificate> old = parse(root.bundle(root.newIssuer()));

    verify(issue(root.newIssuer(), "10.0.0.1"), old);

    assertThatThrownBy(() -> verify(issue(RootAuthority.create().newIssuer(), "10.0.0.1"), old))
        .isInstanceOf(CertificateException.class);
  }

  @Test
  void aServerDoesNotTrustADroppedIssuerThroughTheRoot(@TempDir Path directory) throws Exception {
    MachineAuthority old = root.newIssuer();
    Path bundle = Files.writeString(directory.resolve("ca.pem"), root.bundle(old));
    TlsFiles files =
        new TlsFiles(
            Files.writeString(directory.resolve("pem"), issue(old, "10.0.0.1")),
            Files.writeString(directory.resolve("key"), Pem.of(serverKeys.getPrivate())),
            Optional.of(bundle));
    Vertx vertx = Vertx.vertx();
    try {
      LiveCredentials server = LiveCredentials.ofSection(vertx, "tls", files);

      Files.writeString(bundle, root.bundle(root.newIssuer()));

      assertThatThrownBy(() -> server.requireLoadable("tls"))
          .hasMessageContaining("would reject this server's own certificate");
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void aCertificateStaysValidWhenItsAuthorityIsIssuedAgain() throws Exception {
    MachineAuthority first = intermediate(-1, 10);
    MachineAuthority again = intermediate(-1, 20);

    verify(issue(first, "10.0.0.1"), List.of(again.signer().certificate()));

    String both = Pem.of(List.of(first.signer().certificate(), again.signer().certificate()));
    assertThat(MachineAuthority.parse(both, Pem.of(intermediateKeys.getPrivate())).pin())
        .isEqualTo(again.pin());
  }

  @Test
  void anAuthorityThatClientsRejectIssuesNothing() throws Exception {
    Extension crlsOnly = Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.cRLSign));
    Extension mailOnly =
        Extension.create(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(KeyPurposeId.id_kp_emailProtection));

    assertRefuses(intermediate(-2, -1), "10.0.0.1", "has expired");
    assertRefuses(intermediate(1, 2), "10.0.0.1", "is not valid before");
    assertRefuses(intermediate(-1, 1, crlsOnly), "10.0.0.1", "keyCertSign");
    assertRefuses(intermediate(-1, 1, mailOnly), "10.0.0.1", "serverAuth");
    assertRefuses(new MachineAuthority(root.signer()), "10.0.0.1", "is a root");
  }

  @Test
  void aNameOutsideTheConstraintsIsRefused() throws Exception {
    MachineAuthority constrained = intermediate(-1, 1, constraints());

    verify(issue(constrained, "lb.kv.example"), List.of(root.certificate()));

    assertRefuses(constrained, "kv.other.example", "don't permit kv.other.example");
    assertRefuses(constrained, "old.kv.example", "don't permit old.kv.example");
    assertRefuses(constrained, "192.0.2.1", "don't permit 192.0.2.1");
  }

  @Test
  void aJavaClientWithTheRootAcceptsAServerThatHasOnlyAnAddress() throws Exception {
    verify(issue(intermediate(-1, 1, constraints()), "10.0.0.1"), List.of(root.certificate()));
  }

  private void assertRefuses(MachineAuthority authority, String host, String reason) {
    assertThatThrownBy(() -> issue(authority, host)).hasMessageContaining(reason);
  }

  private static Extension constraints() throws Exception {
    return Extension.create(
        Extension.nameConstraints,
        true,
        new NameConstraints(
            new GeneralSubtree[] {
              new GeneralSubtree(new GeneralName(GeneralName.dNSName, "kv.example")),
              new GeneralSubtree(new GeneralName(GeneralName.iPAddress, "10.0.0.0/8"))
            },
            new GeneralSubtree[] {
              new GeneralSubtree(new GeneralName(GeneralName.dNSName, "old.kv.example"))
            }));
  }

  /** Each has the same name and key, and is valid between two days from now. */
  private MachineAuthority intermediate(int fromDay, int untilDay, Extension... further)
      throws Exception {
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            root.certificate(),
            BigInteger.valueOf(++serial),
            Date.from(Instant.now().plus(Duration.ofDays(fromDay))),
            Date.from(Instant.now().plus(Duration.ofDays(untilDay))),
            new X500Name("CN=Cluster"),
            intermediateKeys.getPublic());
    builder
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(intermediateKeys.getPublic()));
    for (Extension extension : further) {
      builder.addExtension(extension);
    }
    X509Certificate certificate =
        new JcaX509CertificateConverter()
            .getCertificate(
                builder.build(
                    new JcaContentSignerBuilder("SHA256withECDSA").build(root.signer().key())));
    return MachineAuthority.parse(
        Pem.of(List.of(certificate, root.certificate())), Pem.of(intermediateKeys.getPrivate()));
  }

  private String issue(MachineAuthority authority, String host) throws Exception {
    return authority.issue(
        CertificateKind.NODE,
        "h1",
        List.of(host),
        serverKeys.getPublic(),
        Signer.Validity.of(Instant.now(), Duration.ofHours(1)));
  }

  private static void verify(String chain, List<X509Certificate> trusted) throws Exception {
    TrustManagers.of(trusted)
        .checkServerTrusted(parse(chain).toArray(X509Certificate[]::new), "UNKNOWN");
  }

  private static List<X509Certificate> parse(String pem) throws CertificateException {
    return Pem.certificates(pem.getBytes(UTF_8));
  }
}
