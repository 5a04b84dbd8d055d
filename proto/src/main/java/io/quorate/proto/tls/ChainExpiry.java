package io.quorate.proto.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the certificate whose expiry ends a chain, since each one on the path must be valid (RFC
 * 5280, 6.1.3). Pure.
 */
final class ChainExpiry {
  private static final Comparator<X509Certificate> BY_EXPIRY =
      Comparator.comparing(X509Certificate::getNotAfter);

  private ChainExpiry() {}

  /**
   * Returns the certificate that expires first, of a chain and its authority. During a rotation,
   * several authorities are trusted, and only the longest-lived one that has signed the chain
   * counts. If none has, they verify only peers, which ends with the last of them.
   */
  static X509Certificate first(List<X509Certificate> chain, List<X509Certificate> authorities) {
    Optional<X509Certificate> authority =
        authorities.stream()
            .filter(trusted -> chain.stream().anyMatch(link -> hasSigned(trusted, link)))
            .max(BY_EXPIRY)
            .or(() -> authorities.stream().max(BY_EXPIRY));
    return Stream.concat(chain.stream(), authority.stream()).min(BY_EXPIRY).orElseThrow();
  }

  private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
    if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // Another authority has the same name.
    }
  }
}
