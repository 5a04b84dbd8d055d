package io.quorate.proto.tls;

import io.vertx.core.http.HttpConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a cluster process in its certificate: {@code CN=n1, OU=node, OU=quorate}.
 *
 * <p>The CA may also sign certificates for others, such as direct clients of storage nodes or a
 * whole company, so a valid signature is not enough. The unit {@code quorate} marks the cluster's
 * own processes, and kind and name distinguish them, since a gateway must not impersonate a node.
 * Only the CA's operator can set a subject.
 */
public record ClusterCertificate(Kind kind, String name) {
  private static final String UNIT = "quorate";
  private static final String IN_SESSION = ClusterCertificate.class.getName();

  /** The type of process. */
  public enum Kind {
    NODE,
    GATEWAY;

    /** The organizational unit (OU) of this kind in a subject. */
    public String unit() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The certificate subject for this identity. */
  public String subject() {
    return "CN=" + Rdn.escapeValue(name) + ",OU=" + kind.unit() + ",OU=" + UNIT;
  }

  /** Parses a subject; empty if it is not that of a cluster process. */
  public static Optional<ClusterCertificate> ofSubject(String distinguishedName) {
    List<String> names = new ArrayList<>();
    List<String> units = new ArrayList<>();
    try {
      for (Rdn part : new LdapName(distinguishedName).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN")) {
          names.add(String.valueOf(part.getValue()));
        } else if (part.getType().equalsIgnoreCase("OU")) {
          units.add(String.valueOf(part.getValue()));
        }
      }
    } catch (InvalidNameException notOurs) {
      return Optional.empty();
    }
    if (names.size() != 1 || units.size() != 2 || !units.contains(UNIT)) {
      return Optional.empty();
    }
    for (Kind kind : Kind.values()) {
      if (units.contains(kind.unit())) {
        return Optional.of(new ClusterCertificate(kind, names.get(0)));
      }
    }
    return Optional.empty();
  }

  /** The identity of the TLS peer, parsed once per session. */
  public static Optional<ClusterCertificate> ofPeer(@Nullable SSLSession session) {
    if (session == null) {
      return Optional.empty();
    }
    if (session.getValue(IN_SESSION) instanceof Peer known) {
      return known.certificate();
    }
    Peer peer = new Peer(read(session));
    session.putValue(IN_SESSION, peer);
    return peer.certificate();
  }

  private record Peer(Optional<ClusterCertificate> certificate) {}

  private static Optional<ClusterCertificate> read(SSLSession session) {
    try {
      return ofSubject(session.getPeerPrincipal().getName());
    } catch (SSLPeerUnverifiedException noCertificate) {
      return Optional.empty();
    }
  }

  /**
   * Why the peer is not the given node, or null if it is accepted. Without TLS it is always
   * accepted, and only the cluster secret authenticates it.
   */
  public static @Nullable String refusalAsNode(HttpConnection connection, String nodeId) {
    if (!connection.isSsl()) {
      return null;
    }
    Optional<ClusterCertificate> shown = ofPeer(connection.sslSession());
    return shown.equals(Optional.of(new ClusterCertificate(Kind.NODE, nodeId)))
        ? null
        : "its certificate was issued to %s, not to node %s"
            .formatted(shown.map(ClusterCertificate::subject).orElse("an unknown subject"), nodeId);
  }
}
