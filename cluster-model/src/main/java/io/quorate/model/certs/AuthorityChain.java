package io.quorate.model.certs;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.tls.QuorateRoot;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/**
 * An issuing authority, followed by those above it that a bundle has. The JDK ignores the dates and
 * the constraints of an authority that it trusts directly, but other clients don't, so a
 * certificate that the servers accept can still be useless. Pure.
 */
public record AuthorityChain(List<X509Certificate> authorities) {
  static final Comparator<X509Certificate> BY_EXPIRY =
      Comparator.comparing(X509Certificate::getNotAfter);

  private static final int KEY_CERT_SIGN = 5;

  public AuthorityChain {
    authorities = List.copyOf(authorities);
  }

  public static AuthorityChain of(X509Certificate issuer, List<X509Certificate> bundle) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(issuer);
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      next =
          bundle.stream()
              .filter(parent ->
                  chain.stream()
                      .noneMatch(known -> known.getPublicKey().equals(parent.getPublicKey())))
              .filter(parent -> hasSigned(parent, last))
              .max(BY_EXPIRY);
    }
    return new AuthorityChain(chain);
  }

  private static boolean hasSigned(X509Certificate parent, X509Certificate child) {
    if (!child.getIssuerX500Principal().equals(parent.getSubjectX500Principal())) {
      return false;
    }
    try {
      child.verify(parent.getPublicKey());
      return true;
    } catch (GeneralSecurityException anotherOfThatName) {
      return false;
    }
  }

  public X509Certificate firstToExpire() {
    return Collections.min(authorities, BY_EXPIRY);
  }

  /** The root above the issuing authority, if Quorate has created it. */
  public Optional<X509Certificate> quorateRoot() {
    return authorities.stream().skip(1).filter(QuorateRoot::is).findFirst();
  }

  /**
   * Checks that each authority is valid at this time, and may sign for this kind of holder.
   *
   * @throws ConfigException with the reason and the remedy
   */
  void requireUsable(CertificateKind kind, Instant now) {
    if (QuorateRoot.is(authorities.get(0))) {
      throw unusable(
          authorities.get(0), "is a root, which servers don't trust; use its issuing authority");
    }
    for (int below = 0; below < authorities.size(); below++) {
      X509Certificate authority = authorities.get(below);
      requireValid(authority, now);
      boolean[] usage = authority.getKeyUsage();
      if (usage != null && !usage[KEY_CERT_SIGN]) {
        throw unusable(
            authority, "lacks the key usage keyCertSign; have it issued again with that");
      }
      // A root of X.509 version 1 has no extensions.
      if (authority.getVersion() >= 3 && authority.getBasicConstraints() < below) {
        throw unusable(
            authority, "has basic constraints that allow no such chain; use another authority");
      }
      if (kind.isServer()) {
        requirePurpose(authority, KeyPurposeId.id_kp_serverAuth, "serverAuth");
      } else {
        requirePurpose(authority, KeyPurposeId.id_kp_clientAuth, "clientAuth");
      }
    }
  }

  private static void requireValid(X509Certificate authority, Instant now) {
    Instant from = authority.getNotBefore().toInstant();
    Instant until = authority.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      throw unusable(authority, "has expired at " + until + "; check the clock, or replace it");
    } else if (now.isBefore(from)) {
      throw unusable(authority, "is not valid before " + from + "; check the clock");
    }
  }

  /** Clients apply an authority's extended key usage to the certificates below it. */
  private static void requirePurpose(X509Certificate authority, KeyPurposeId purpose, String name) {
    List<String> purposes;
    try {
      purposes = authority.getExtendedKeyUsage();
    } catch (CertificateParsingException e) {
      throw new ConfigException("the authority's extended key usage is malformed", e);
    }
    if (purposes != null
        && !purposes.contains(purpose.getId())
        && !purposes.contains(KeyPurposeId.anyExtendedKeyUsage.getId())) {
      throw unusable(
          authority, "lacks the extended key usage " + name + "; have it issued again with that");
    }
  }

  static ConfigException unusable(X509Certificate authority, String reason) {
    return new ConfigException(
        "the authority " + authority.getSubjectX500Principal().getName() + " " + reason);
  }
}
