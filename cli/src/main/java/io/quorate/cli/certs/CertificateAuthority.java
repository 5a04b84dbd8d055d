package io.quorate.cli.certs;

import io.quorate.cli.CliException;
import io.quorate.cli.PrivateFiles;
import io.quorate.cli.UsageChecks;
import io.quorate.model.certs.AuthorityChain;
import io.quorate.model.certs.CertificateKind;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.Signer;
import io.quorate.model.certs.Signer.Signed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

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

  /** Removes all CAs from the bundle but the signing one, and the cluster's root above that. */
  public void retire() throws IOException {
    List<X509Certificate> all = PemFiles.certificates(certificateFile());
    List<X509Certificate> kept = new ArrayList<>(all.subList(0, 1));
    AuthorityChain.of(all.get(0), all).quorateRoot().ifPresent(kept::add);
    PrivateFiles.publish(certificateFile(), Pem.of(kept));
  }

  private void write(Signed authority, List<X509Certificate> older) throws IOException {
    PrivateFiles.createIgnoredByGit(directory);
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
    return issue(holder, name, hosts, addresses, Signer.fromNow(lifetime));
  }

  /** Generates a key and issues a certificate for a given period. */
  public Path issue(
      CertificateKind holder,
      String name,
      List<String> hosts,
      List<String> addresses,
      Signer.Validity validity)
      throws IOException {
    for (String address : addresses) {
      UsageChecks.check(IPAddress.isValid(address), "--ip must be an IP address, not " + address);
    }
    MachineAuthority authority = authority();
    List<GeneralName> names =
        authority.check(holder, name, Stream.concat(hosts.stream(), addresses.stream()).toList());
    Signed leaf = Signer.leaf(authority.signer(), holder, name, names, validity);
    List<X509Certificate> chain = new ArrayList<>(List.of(leaf.certificate()));
    if (authority.chain().quorateRoot().isPresent()) {
      // A client may have only the root, and an earlier issuing authority.
      chain.add(authority.signer().certificate());
    }
    PrivateFiles.writePair(privateKey(name), Pem.of(leaf.key()), certificate(name), Pem.of(chain));
    return certificate(name);
  }

  public Path certificate(String name) {
    return directory.resolve(name + ".pem");
  }

  public Path privateKey(String name) {
    return directory.resolve(name + ".key");
  }

  private MachineAuthority authority() throws IOException {
    if (!Files.exists(keyFile())) {
      throw CliException.notFound(
          "there is no certificate authority in " + directory + "; see: quorate certs ca");
    }
    return MachineAuthority.parse(
        Pem.of(PemFiles.certificates(certificateFile())), Pem.of(PemFiles.privateKey(keyFile())));
  }
}
