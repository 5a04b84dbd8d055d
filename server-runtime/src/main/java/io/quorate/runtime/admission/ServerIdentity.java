package io.quorate.runtime.admission;

import com.google.protobuf.ByteString;
import io.quorate.model.machine.MachineProofs;
import io.quorate.model.machine.MachineTokens;
import io.quorate.proto.tls.ClusterCertificate;
import java.security.cert.X509Certificate;
import java.util.Optional;

/**
 * What a server's certificate says about it.
 *
 * @param keyDigest of its machine's key; empty if the certificate has no valid proof of one
 */
record ServerIdentity(ClusterCertificate subject, ByteString keyDigest) {
  /** A called node whose certificate is not that of a server. No machine has this name. */
  static final ServerIdentity UNNAMED =
      new ServerIdentity(
          new ClusterCertificate(ClusterCertificate.Kind.NODE, "(unnamed)"), ByteString.EMPTY);

  /** Verifies a signature. Empty unless the certificate is that of a node or a gateway. */
  static Optional<ServerIdentity> of(X509Certificate certificate) {
    return ClusterCertificate.ofSubject(certificate.getSubjectX500Principal().getName())
        .map(subject ->
            new ServerIdentity(
                subject,
                MachineProofs.machineKey(certificate)
                    .map(MachineTokens::digest)
                    .orElse(ByteString.EMPTY)));
  }

  @Override
  public String toString() {
    return subject.kind().unit() + " " + subject.name();
  }
}
