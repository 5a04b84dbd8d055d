package io.quorate.model.certs;

import io.quorate.proto.tls.ClusterCertificate;
import java.util.Locale;
import javax.naming.ldap.Rdn;

/** The kind of a certificate's subject. */
public enum CertificateKind {
  NODE,
  GATEWAY,
  /**
   * A direct client of storage nodes. Its certificate authorizes the connection, and its token
   * authorizes the requests.
   */
  CLIENT;

  /** Only servers get host names, so that a client can't impersonate a server. */
  public boolean isServer() {
    return this != CLIENT;
  }

  String subject(String name) {
    return switch (this) {
      case NODE -> new ClusterCertificate(ClusterCertificate.Kind.NODE, name).subject();
      case GATEWAY -> new ClusterCertificate(ClusterCertificate.Kind.GATEWAY, name).subject();
      case CLIENT -> "CN=" + Rdn.escapeValue(name) + ",OU=client";
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
