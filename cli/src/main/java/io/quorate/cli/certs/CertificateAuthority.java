package io.quorate.cli.certs;

import io.quorate.cli.CliException;
import io.quorate.cli.PrivateFiles;
import io.quorate.proto.certs.CertificateKind;
import io.quorate.proto.certs.Pem;
import io.quorate.proto.certs.Signer;
import io.quorate.proto.certs.Signer.Signed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.x509.GeneralName;

/**
 * A certificate authority (CA) in a directory: {@code ca.pem}, {@code ca.key}, and each issued
 * certificate with its key, such as {@code n1.pem} and {@code n1.key}.
 *
 * <p>{@code ca.pem} is a bundle of trusted CAs, of which the first one signs. This allows rotation
 * without downtime: {@link #rotate}, copy {@code ca.pem} everywhere, reissue all certificates,
 * {@link #retire}.
 *
 * <p>Only one process may use the directory at a time.
 */
public record CertificateAuthority(Path directory) {
  private static final Duration LIFETIME = Duration.ofDays(3_650);

  /** Returns the bundle of trusted CA certificates. */
  public Path certificateFile() {
    return directory.resolve("ca.pem");
  }

  private Path keyFile() {
    return directory.resolve("ca.key");
  }

  public boolean exists() {
    return Files.exists(certificateFile());
  }

  /** Creates a CA; any previous ones are no longer trusted. */
  public void create() throws IOException {
    write(Signer.authority(LIFETIME), List.of());
  }

  /** Deletes a CA that has issued nothing. */
  public void delete() throws IOException {
    Files.delete(certificateFile());
    Files.delete(keyFile());
  }

  /** Creates a new signing CA; the previous ones stay trusted. */
  public void rotate() throws IOException {
    write(Signer.authority(LIFETIME), PemFiles.certificates(certificateFile()));
  }

  /** Removes all CAs but the signing one from the bundle. */
  public void retire() throws IOException {
    PrivateFiles.publish(
        certificateFile(), Pem.of(PemFiles.certificates(certificateFile()).subList(0, 1)));
  }

  private void write(Signed authority, List<X509Certificate> older) throws IOException {
    Files.createDirectories(directory);
    List<X509Certificate> all = new ArrayList<>(older);
    all.add(0, authority.certificate());
    PrivateFiles.writePair(keyFile(), Pem.of(authority.key()), certificateFile(), Pem.of(all));
  }

  /**
   * Generates a key and issues a certificate for it.
   *
   * @param hosts the DNS names of a server; empty for clients
   * @param addresses the IP addresses of a server; empty for clients
   * @return the certificate's file
   */
  public Path issue(
      CertificateKind holder,
      String name,
      List<String> hosts,
      List<String> addresses,
      Duration lifetime)
      throws IOException {
    List<GeneralName> names = new ArrayList<>();
    hosts.forEach(host -> names.add(new GeneralName(GeneralName.dNSName, host)));
    addresses.forEach(address -> names.add(new GeneralName(GeneralName.iPAddress, address)));
    Signed leaf = Signer.leaf(authority(), holder, name, names, lifetime);
    PrivateFiles.writePair(
        privateKey(name),
        Pem.of(leaf.key()),
        certificate(name),
        Pem.of(List.of(leaf.certificate())));
    return certificate(name);
  }

  public Path certificate(String name) {
    return directory.resolve(name + ".pem");
  }

  public Path privateKey(String name) {
    return directory.resolve(name + ".key");
  }

  private Signed authority() throws IOException {
    if (!Files.exists(keyFile())) {
      throw CliException.notFound(
          "there is no certificate authority in " + directory + "; see: quorate certs ca");
    }
    return new Signed(
        PemFiles.certificates(certificateFile()).get(0), PemFiles.privateKey(keyFile()));
  }
}
