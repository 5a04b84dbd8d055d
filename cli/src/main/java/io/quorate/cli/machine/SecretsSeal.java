package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.internal.v1.MachineSecrets;
import io.quorate.internal.v1.SealedSecrets;
import io.quorate.internal.v1.SecretsEnvelope;
import io.quorate.model.certs.Pem;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineCipher;
import io.quorate.model.machine.MachineSignatures;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/**
 * Encrypts secrets for one machine key, and signs the result. The caller decides whether it trusts
 * the signer. Thread-safe.
 */
final class SecretsSeal {
  /** The leading zero keeps the statement from being a machine's request. */
  private static final ByteString PURPOSE = ByteString.copyFrom("\0machine secrets\n", UTF_8);

  /** Secrets, and the certificate whose key has signed them. */
  record Opened(MachineSecrets secrets, X509Certificate signer) {
    @Override
    public String toString() {
      return "Opened[" + signer.getSubjectX500Principal() + "]";
    }
  }

  private SecretsSeal() {}

  static SealedSecrets seal(
      MachineSecrets secrets,
      String clusterId,
      long generation,
      ByteString machineKey,
      Signer.Signed signer)
      throws IOException {
    SecretsEnvelope header = header(clusterId, generation, machineKey);
    try {
      ByteString envelope =
          header.toBuilder()
              .mergeFrom(MachineCipher.seal(secrets.toByteString(), context(header), machineKey))
              .build()
              .toByteString();
      return SealedSecrets.newBuilder()
          .setEnvelope(envelope)
          .setSignature(MachineSignatures.sign(PURPOSE.concat(envelope), signer.key()))
          .setSigner(ByteString.copyFrom(signer.certificate().getEncoded()))
          .build();
    } catch (CertificateException e) {
      throw new IOException("the signer's certificate can't be encoded", e);
    }
  }

  /** Fails unless the secrets are unchanged, and are for this cluster, generation and machine. */
  static Opened open(SealedSecrets sealed, String clusterId, long generation, MachineKey key) {
    SecretsEnvelope header = header(clusterId, generation, key.publicBytes());
    try {
      X509Certificate signer =
          Pem.certificates(sealed.getSigner().toByteArray()).stream()
              .findFirst()
              .orElseThrow(() -> new IOException("they are not signed"));
      SecretsEnvelope envelope = SecretsEnvelope.parseFrom(sealed.getEnvelope());
      if (!MachineSignatures.isValid(
          PURPOSE.concat(sealed.getEnvelope()), sealed.getSignature(), signer.getPublicKey())) {
        throw new IOException("their signature is invalid");
      } else if (envelope.getFormat() != MachineCipher.FORMAT) {
        throw new IOException("they need a later version of Quorate");
      } else if (!envelope.toBuilder()
          .clearCiphertext()
          .clearEncapsulation()
          .build()
          .equals(header)) {
        throw new IOException("they are for another cluster, generation or machine");
      }
      return new Opened(MachineSecrets.parseFrom(key.open(envelope, context(header))), signer);
    } catch (IOException | CertificateException | IllegalArgumentException e) {
      throw new CliException(
          ExitCode.NOT_ALLOWED, "the new secrets were not installed: " + e.getMessage(), e);
    }
  }

  private static SecretsEnvelope header(String clusterId, long generation, ByteString machineKey) {
    return SecretsEnvelope.newBuilder()
        .setFormat(MachineCipher.FORMAT)
        .setClusterId(clusterId)
        .setGeneration(generation)
        .setRecipientKey(machineKey)
        .build();
  }

  private static String context(SecretsEnvelope header) {
    return "quorate secrets " + header.getClusterId() + " " + header.getGeneration();
  }
}
