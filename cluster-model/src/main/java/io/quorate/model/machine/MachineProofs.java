package io.quorate.model.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MachineProof;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.tls.ClusterCertificate;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The certificate extension that binds a server's key to its machine. The authority can't forge it,
 * because the machine key signs it.
 */
public final class MachineProofs {
  /**
   * Derived from a UUID, below the arc that Microsoft offers for that. Go's clients reject a
   * certificate with the long numbers of the arc 2.25. The last number is the format's version.
   */
  public static final String OID =
      "1.2.840.113556.1.8000.2554.27441.50718.11925.19054.41307.9180423.6471338.1";

  private MachineProofs() {}

  /** Creates a proof; {@code signer} is {@link MachineSignatures#sign} with the machine key. */
  public static MachineProof of(
      ClusterCertificate server,
      PublicKey serverKey,
      ByteString machineKey,
      UnaryOperator<ByteString> signer) {
    return MachineProof.newBuilder()
        .setPublicKey(machineKey)
        .setSignature(signer.apply(statement(server, serverKey)))
        .build();
  }

  public static boolean isValid(
      MachineProof proof, ClusterCertificate server, PublicKey serverKey) {
    try {
      return MachineSignatures.isValid(
          statement(server, serverKey),
          proof.getSignature(),
          MachineSignatures.publicKey(proof.getPublicKey()));
    } catch (QuorateException notAKey) {
      return false;
    }
  }

  /** The leading zero is no protobuf tag, so the statement is never a machine's request. */
  private static ByteString statement(ClusterCertificate server, PublicKey serverKey) {
    return ByteString.copyFrom(
            "\0server key\n" + server.kind().unit() + "\n" + server.name() + "\n", UTF_8)
        .concat(ByteString.copyFrom(serverKey.getEncoded()));
  }

  /** Whether a certificate has a proof, without verifying it. */
  public static boolean isIn(X509Certificate certificate) {
    return certificate.getExtensionValue(OID) != null;
  }

  /** The public key of a certificate's machine; empty unless it has a valid proof. */
  public static Optional<ByteString> machineKey(X509Certificate certificate) {
    byte[] value = certificate.getExtensionValue(OID);
    Optional<ClusterCertificate> server =
        ClusterCertificate.ofSubject(certificate.getSubjectX500Principal().getName());
    if (value == null || server.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(MachineProof.parseFrom(unwrap(unwrap(value))))
          .filter(proof -> isValid(proof, server.get(), certificate.getPublicKey()))
          .map(MachineProof::getPublicKey);
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /** The content of an octet string in DER. The signature shows whether it was one. */
  private static byte[] unwrap(byte[] der) throws IOException {
    int start = der.length < 2 || der[1] >= 0 ? 2 : 2 + (der[1] & 0x7f);
    if (start > der.length) {
      throw new IOException("the extension is cut short");
    }
    return Arrays.copyOfRange(der, start, der.length);
  }
}
