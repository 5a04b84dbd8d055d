package io.quorate.cli.certs;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;

/** PEM encoding and decoding of certificates and private keys. */
final class Pem {
  private Pem() {}

  static String of(List<X509Certificate> certificates) throws IOException {
    return of(certificates.toArray());
  }

  static String of(PrivateKey key) throws IOException {
    return of(new JcaPKCS8Generator(key, null));
  }

  private static String of(Object... objects) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      for (Object object : objects) {
        writer.writeObject(object);
      }
    }
    return text.toString();
  }

  /** Reads all certificates of a file, in order; fails if there are none. */
  static List<X509Certificate> certificates(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      List<X509Certificate> all =
          CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (!all.isEmpty()) {
        return all;
      }
    } catch (CertificateException e) {
      throw new CliException(ExitCode.ERROR, file + " is not a PEM file of certificates", e);
    }
    throw CliException.error(file + " holds no certificate");
  }

  static PrivateKey privateKey(Path file) throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(TextFile.read(file)))) {
      for (Object read = parser.readObject(); read != null; read = parser.readObject()) {
        if (read instanceof PrivateKeyInfo key) {
          return new JcaPEMKeyConverter().getPrivateKey(key);
        } else if (read instanceof PEMKeyPair pair) {
          return new JcaPEMKeyConverter().getPrivateKey(pair.getPrivateKeyInfo());
        }
      }
    }
    throw CliException.error(file + " holds no private key in PEM form without a passphrase");
  }
}
