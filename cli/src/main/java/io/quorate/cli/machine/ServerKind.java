package io.quorate.cli.machine;

import io.quorate.model.certs.CertificateKind;

/** A server on a machine, with the names of its files. */
enum ServerKind {
  NODE(CertificateKind.NODE),
  GATEWAY(CertificateKind.GATEWAY);

  final CertificateKind kind;

  ServerKind(CertificateKind kind) {
    this.kind = kind;
  }

  String unit() {
    return "quorate-" + kind + ".service";
  }

  String configuration() {
    return kind + ".yaml";
  }

  String certificate() {
    return kind + ".pem";
  }

  String key() {
    return kind + ".key";
  }

  @Override
  public String toString() {
    return kind.toString();
  }
}
