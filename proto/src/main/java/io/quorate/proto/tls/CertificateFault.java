package io.quorate.proto.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;

/** Why a client has rejected a server's certificate. */
public enum CertificateFault {
  UNTRUSTED("is not trusted"),
  WRONG_HOST("is for another host name"),
  EXPIRED("has expired"),
  NOT_YET_VALID("is not valid yet");

  private final String text;

  CertificateFault(String text) {
    this.text = text;
  }

  /** Completes a sentence that begins with "the certificate". */
  public String text() {
    return text;
  }

  /** Finds the fault among the causes of a failure; empty if no certificate was rejected. */
  public static Optional<CertificateFault> of(Throwable failure) {
    CertificateFault found = null;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException) {
        found = EXPIRED;
      } else if (cause instanceof CertificateNotYetValidException) {
        found = NOT_YET_VALID;
      } else if (cause instanceof CertificateException && found == null) {
        // The JDK has no exception type for a name mismatch.
        found =
            String.valueOf(cause.getMessage()).matches("No (subject alternative|name matching).*")
                ? WRONG_HOST
                : UNTRUSTED;
      }
    }
    return Optional.ofNullable(found);
  }
}
