package io.quorate.proto.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What peers with the same authorities make of a server's credentials. New files must not be worse
 * than those in use. They need not be better, because a server's certificate may come from an
 * authority that only its peers trust. Pure.
 *
 * @param rejection why the server's authorities reject its own certificate
 */
record ServerStanding(Optional<ClusterCertificate> identity, Optional<String> rejection) {
  static ServerStanding of(Credentials credentials, Instant now) {
    Optional<ClusterCertificate> identity =
        ClusterCertificate.ofSubject(credentials.certificate().getSubjectX500Principal().getName());
    return credentials
        .trust()
        .map(trust ->
            new ServerStanding(identity, rejection(credentials, trust, isNode(identity), now)))
        .orElse(new ServerStanding(Optional.empty(), Optional.empty()));
  }

  private static boolean isNode(Optional<ClusterCertificate> identity) {
    return identity.filter(own -> own.kind() == ClusterCertificate.Kind.NODE).isPresent();
  }

  private static Optional<String> rejection(
      Credentials credentials, X509ExtendedTrustManager trust, boolean isNode, Instant now) {
    X509Certificate first = credentials.firstToExpire();
    if (now.isAfter(first.getNotAfter().toInstant())) {
      return Optional.of(
          "the authority %s has expired at %s"
              .formatted(
                  first.getSubjectX500Principal().getName(), first.getNotAfter().toInstant()));
    }
    try {
      trust.checkClientTrusted(credentials.chain(), "UNKNOWN");
      if (isNode) {
        trust.checkServerTrusted(credentials.chain(), "UNKNOWN");
      }
      return Optional.empty();
    } catch (CertificateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Throws a {@link TlsFileException} if the next credentials would lock the server out. */
  void requireKeptBy(ServerStanding next, TlsFiles files) {
    boolean isSame =
        isNode(identity)
            ? identity.equals(next.identity)
            : identity
                .map(ClusterCertificate::kind)
                .equals(next.identity.map(ClusterCertificate::kind));
    if (identity.isPresent() && !isSame) {
      throw new TlsFileException(
          "%s is not a certificate of this server, which is %s"
              .formatted(files.certificate(), identity.get().subject()));
    }
    if (rejection.isEmpty() && next.rejection.isPresent()) {
      throw new TlsFileException(
          "the authorities in %s would reject this server's own certificate, %s (%s); keep the old authority in that file until all certificates are renewed"
              .formatted(files.ca().orElseThrow(), files.certificate(), next.rejection.get()));
    }
  }
}
