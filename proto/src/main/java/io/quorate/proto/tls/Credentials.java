package io.quorate.proto.tls;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A certificate, its private key and the trusted CAs, validated together. Immutable.
 *
 * @param trust absent if the peer is not asked for a certificate
 */
record Credentials(
    X509Certificate certificate,
    X509ExtendedKeyManager keys,
    Optional<X509ExtendedTrustManager> trust) {

  /**
   * Parses and validates the PEM contents. Error messages are for users and contain no key
   * material.
   *
   * @throws TlsFileException if they are invalid
   */
  static Credentials of(Vertx vertx, TlsFiles files, PemContents contents, Instant now) {
    requirePresent(files.certificate().toString(), contents.certificate());
    requirePresent(files.privateKey().toString(), contents.privateKey());
    X509ExtendedKeyManager keys = keys(vertx, files, contents);
    String alias = anyAlias(keys);
    X509Certificate certificate = keys.getCertificateChain(alias)[0];
    if (!isPair(certificate, keys.getPrivateKey(alias))) {
      throw new TlsFileException(
          files.privateKey() + " is not the key of the certificate in " + files.certificate());
    }
    if (now.isAfter(certificate.getNotAfter().toInstant())) {
      throw new TlsFileException(
          files.certificate() + " has expired at " + certificate.getNotAfter().toInstant());
    }
    return new Credentials(
        certificate, keys, files.ca().map(file -> trust(file.toString(), contents.ca())));
  }

  /** These credentials as a server uses them, which does not trust a {@link QuorateRoot}. */
  Credentials ofServer(TlsFiles files) {
    if (trust.isEmpty()) {
      return this;
    }
    List<X509Certificate> issuers = QuorateRoot.without(List.of(trust.get().getAcceptedIssuers()));
    if (issuers.isEmpty()) {
      throw new TlsFileException(
          files.ca().orElseThrow() + " has only the cluster's root; add the issuing authority");
    }
    try {
      return new Credentials(certificate, keys, Optional.of(TrustManagers.of(issuers)));
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsFileException(files.ca().orElseThrow() + " can't be loaded", e);
    }
  }

  X509Certificate[] chain() {
    return keys.getCertificateChain(anyAlias(keys));
  }

  /** The certificate that expires first, of the chain and its authority. */
  X509Certificate firstToExpire() {
    return ChainExpiry.first(
        List.of(chain()),
        trust.map(trusted -> List.of(trusted.getAcceptedIssuers())).orElse(List.of()));
  }

  boolean chainSuitsBoringSsl() {
    return Arrays.stream(chain()).allMatch(TlsProviderChoice::suitsBoringSsl);
  }

  boolean authoritiesSuitBoringSsl() {
    return trust.stream()
        .flatMap(trusted -> Arrays.stream(trusted.getAcceptedIssuers()))
        .allMatch(TlsProviderChoice::suitsBoringSsl);
  }

  private static void requirePresent(String file, Buffer content) {
    if (content.length() == 0) {
      throw new TlsFileException(file + " is empty or can't be read");
    }
  }

  /** Delegates to Vert.x, which reads all PEM formats of private keys. */
  private static X509ExtendedKeyManager keys(Vertx vertx, TlsFiles files, PemContents contents) {
    try {
      KeyManager[] managers =
          new PemKeyCertOptions()
              .addCertValue(contents.certificate())
              .addKeyValue(contents.privateKey())
              .getKeyManagerFactory(vertx)
              .getKeyManagers();
      return (X509ExtendedKeyManager) managers[0];
    } catch (Exception e) { // Vert.x declares Exception.
      throw new TlsFileException(
          files.certificate()
              + " and "
              + files.privateKey()
              + " can't be loaded as a certificate and its private key",
          e);
    }
  }

  private static String anyAlias(X509ExtendedKeyManager keys) {
    return Arrays.stream(new String[] {"EC", "RSA", "EdDSA", "Ed25519", "RSASSA-PSS"})
        .map(type -> keys.getServerAliases(type, null))
        .filter(aliases -> aliases != null && aliases.length > 0)
        .map(aliases -> aliases[0])
        .findFirst()
        .orElseThrow(
            () -> new TlsFileException("the private key's algorithm is not supported for TLS"));
  }

  private static boolean isPair(X509Certificate certificate, PrivateKey key) {
    String kind = certificate.getPublicKey().getAlgorithm();
    String algorithm =
        switch (kind) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> kind;
        };
    byte[] text = {1, 2, 3};
    try {
      Signature signer = Signature.getInstance(algorithm);
      signer.initSign(key);
      signer.update(text);
      byte[] signature = signer.sign();
      signer.initVerify(certificate.getPublicKey());
      signer.update(text);
      return signer.verify(signature);
    } catch (GeneralSecurityException e) {
      return false; // For example, a key of another algorithm.
    }
  }

  static X509ExtendedTrustManager trust(String file, Buffer content) {
    requirePresent(file, content);
    try {
      Collection<? extends Certificate> authorities =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(content.getBytes()));
      if (authorities.isEmpty()) {
        throw new TlsFileException(file + " holds no certificate");
      }
      return TrustManagers.of(authorities);
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsFileException(file + " is not a PEM file of certificates", e);
    }
  }
}
