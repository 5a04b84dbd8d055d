package io.quorate.cli.certs;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.model.certs.Pem;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/** Reads the PEM files that a user names. */
public final class PemFiles {
  private PemFiles() {}

  /** Reads all certificates of a file, in order; fails if there are none. */
  public static List<X509Certificate> certificates(Path file) throws IOException {
    List<X509Certificate> all;
    try {
      all = Pem.certificates(Files.readAllBytes(file));
    } catch (CertificateException e) {
      throw new CliException(ExitCode.ERROR, file + " is not a PEM file of certificates", e);
    }
    if (all.isEmpty()) {
      throw CliException.error(file + " holds no certificate");
    }
    return all;
  }

  public static PrivateKey privateKey(Path file) throws IOException {
    return Pem.privateKey(TextFile.read(file))
        .orElseThrow(() ->
            CliException.error(file + " holds no private key in PEM form without a passphrase"));
  }
}
