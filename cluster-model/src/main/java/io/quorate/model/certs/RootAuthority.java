package io.quorate.model.certs;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.tls.QuorateRoot;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;

/**
 * A cluster's root with its key, which only the recovery file has. It signs the issuing authorities
 * and new secrets, and no certificate of a server. Immutable.
 */
public record RootAuthority(Signer.Signed signer) {
  private static final Duration LIFETIME = Duration.ofDays(7_300);
  private static final Duration ISSUER_LIFETIME = Duration.ofDays(3_650);

  public static RootAuthority create() {
    return new RootAuthority(Signer.root(LIFETIME));
  }

  /**
   * Parses a root and its key, both in PEM form.
   *
   * @throws ConfigException if they are not a root of Quorate and its key
   */
  public static RootAuthority parse(String certificate, String key) {
    Signer.Signed signer = MachineAuthority.parse(certificate, key).signer();
    if (!QuorateRoot.is(signer.certificate())) {
      throw new ConfigException("the key does not belong to a root that Quorate has created");
    }
    return new RootAuthority(signer);
  }

  public X509Certificate certificate() {
    return signer.certificate();
  }

  /** Creates an issuing authority, which expires with this root at the latest. */
  public MachineAuthority newIssuer() {
    Signer.Signed issuer = Signer.issuer(signer, ISSUER_LIFETIME);
    return new MachineAuthority(
        issuer, new AuthorityChain(List.of(issuer.certificate(), certificate())));
  }

  /** The text of a {@code ca.pem} with one issuing authority and this root. */
  public String bundle(MachineAuthority issuer) throws IOException {
    return Pem.of(List.of(issuer.signer().certificate(), certificate()));
  }

  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().getName();
  }
}
