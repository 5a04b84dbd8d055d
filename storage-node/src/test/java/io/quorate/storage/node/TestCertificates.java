package io.quorate.storage.node;

import io.quorate.proto.tls.TlsFiles;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Certificates for this machine that one authority has signed, good until 2120: of nodes {@code n1}
 * to {@code n3}, a {@code gateway} and a {@code client}. A {@code stranger} says that he is the
 * gateway, and another authority signed that.
 */
public record TestCertificates(String name) {

  public TlsFiles files() {
    return new TlsFiles(file(name + ".pem"), file(name + ".key"), Optional.of(file("ca.pem")));
  }

  String toYaml() {
    return "tls: {certificate: %s, private_key: %s, ca: %s}"
        .formatted(file(name + ".pem"), file(name + ".key"), file("ca.pem"));
  }

  private static Path file(String name) {
    try {
      return Path.of(TestCertificates.class.getResource(name).toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
