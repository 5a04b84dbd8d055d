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
 * The process of the cluster that a certificate belongs to: {@code CN=n1, OU=node, OU=quorate}.
 *
 * <p>An authority signs certificates for others too: for clients who go to storage nodes, or for a
 * whole company. So a good signature says nothing yet; the unit {@code quorate} tells the cluster's
 * own processes from those, and kind and name tell these apart, since a gateway must not pass for a
 * node. Only whoever runs the authority can write a subject.
 */
public record ClusterCertificate(Kind kind, String name) {
  private static final String UNIT = "quorate";
  private static final String IN_SESSION = ClusterCertificate.class.getName();

  /** What a process is. */
  public enum Kind {
    NODE,
    GATEWAY;

    /** As the subject has it. */
    public String unit() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The subject that says this. */
  public String subject() {
    return "CN=" + Rdn.escapeValue(name) + ",OU=" + kind.unit() + ",OU=" + UNIT;
  }

  /** Empty for certificates of others. */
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

  /** Who is at the other end; read once per TLS session. */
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
   * Why the other end can't be that node; null when it can, as on a connection without TLS, where
   * the cluster's secret has to do.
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
