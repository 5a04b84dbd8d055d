package io.quorate.model.certs;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;

/** PEM encoding and decoding of certificates and private keys. */
public final class Pem {
  private Pem() {}

  public static String of(List<X509Certificate> certificates) throws IOException {
    return of(certificates.toArray());
  }

  public static String of(PrivateKey key) throws IOException {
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

  /** Parses all certificates, in order. */
  public static List<X509Certificate> certificates(byte[] content) throws CertificateException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(content))
        .stream()
        .map(X509Certificate.class::cast)
        .toList();
  }

  /** Parses the first private key that has no passphrase. */
  public static Optional<PrivateKey> privateKey(String text) throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object read = parser.readObject(); read != null; read = parser.readObject()) {
        if (read instanceof PrivateKeyInfo key) {
          return Optional.of(new JcaPEMKeyConverter().getPrivateKey(key));
        } else if (read instanceof PEMKeyPair pair) {
          return Optional.of(new JcaPEMKeyConverter().getPrivateKey(pair.getPrivateKeyInfo()));
        }
      }
    }
    return Optional.empty();
  }
}
