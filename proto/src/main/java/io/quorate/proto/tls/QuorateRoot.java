package io.quorate.proto.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Recognizes a root that Quorate has created, by its name. Clients trust such a root. Servers trust
 * only the issuing authorities beside it in their file, so that they can drop one.
 */
public final class QuorateRoot {
  private static final Pattern SUBJECT =
      Pattern.compile(
          "CN=Quorate root [0-9a-f]+,OU=authority|OU=authority,CN=Quorate root [0-9a-f]+");

  private QuorateRoot() {}

  /** The subject of a new root, given random hexadecimal digits. */
  public static String subject(String suffix) {
    return "CN=Quorate root " + suffix + ",OU=authority";
  }

  public static boolean is(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())
        && SUBJECT.matcher(certificate.getSubjectX500Principal().getName()).matches();
  }

  /** The authorities of a bundle that a server trusts. */
  public static List<X509Certificate> without(List<X509Certificate> bundle) {
    return bundle.stream().filter(certificate -> !is(certificate)).toList();
  }
}
