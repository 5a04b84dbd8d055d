package io.quorate.cli.machine;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.internal.v1.SecretsEnvelope;
import io.quorate.model.certs.Signer;
import io.quorate.model.machine.MachineCipher;
import io.quorate.model.machine.MachineSignatures;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;

/**
 * The key with which a machine signs its requests. Both halves are in base64, as X.509 and PKCS #8.
 */
record MachineKey(String publicKey, String privateKey) {
  static MachineKey generate() {
    KeyPair keys = Signer.newKeys();
    Base64.Encoder base64 = Base64.getEncoder();
    return new MachineKey(
        base64.encodeToString(keys.getPublic().getEncoded()),
        base64.encodeToString(keys.getPrivate().getEncoded()));
  }

  ByteString publicBytes() {
    return ByteString.copyFrom(Base64.getDecoder().decode(publicKey));
  }

  ByteString sign(ByteString request) {
    try {
      return MachineSignatures.sign(
          request,
          KeyFactory.getInstance("EC")
              .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(privateKey))));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new CliException(
          ExitCode.ERROR, "the machine key in " + MachineState.FILE + " is damaged", e);
    }
  }

  byte[] open(SecretsEnvelope envelope, String context) throws IOException {
    return MachineCipher.open(
        envelope, context, publicBytes(), Base64.getDecoder().decode(privateKey));
  }

  @Override
  public String toString() {
    return "MachineKey[" + publicKey + "]";
  }
}
