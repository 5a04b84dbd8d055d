package io.quorate.model.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.SecretsEnvelope;
import java.io.IOException;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.PublicKeyFactory;

/**
 * Encrypts for a machine key with HPKE (RFC 9180). It does not authenticate the sender.
 * Thread-safe.
 */
public final class MachineCipher {
  public static final int FORMAT = 1;

  /** The context of the shared configuration in a reply. */
  public static final String SHARED = "quorate shared configuration";

  private MachineCipher() {}

  /** Returns an envelope that opens only in the same context. */
  public static SecretsEnvelope seal(ByteString plain, String context, ByteString publicKey)
      throws IOException {
    try {
      byte[][] sealed =
          hpke()
              .seal(
                  PublicKeyFactory.createKey(publicKey.toByteArray()),
                  context.getBytes(UTF_8),
                  new byte[0],
                  plain.toByteArray(),
                  null,
                  null,
                  null);
      return SecretsEnvelope.newBuilder()
          .setFormat(FORMAT)
          .setCiphertext(ByteString.copyFrom(sealed[0]))
          .setEncapsulation(ByteString.copyFrom(sealed[1]))
          .build();
    } catch (InvalidCipherTextException e) {
      throw new IOException("the secrets can't be encrypted", e);
    }
  }

  /** Decrypts an envelope. The keys are encoded as X.509 and PKCS #8. */
  public static byte[] open(
      SecretsEnvelope envelope, String context, ByteString publicKey, byte[] privateKey)
      throws IOException {
    try {
      return hpke()
          .open(
              envelope.getEncapsulation().toByteArray(),
              new AsymmetricCipherKeyPair(
                  PublicKeyFactory.createKey(publicKey.toByteArray()),
                  PrivateKeyFactory.createKey(privateKey)),
              context.getBytes(UTF_8),
              new byte[0],
              envelope.getCiphertext().toByteArray(),
              null,
              null,
              null);
    } catch (InvalidCipherTextException | IllegalArgumentException e) {
      throw new IOException("the secrets can't be decrypted with this machine's key", e);
    }
  }

  private static HPKE hpke() {
    return new HPKE(
        HPKE.mode_base, HPKE.kem_P256_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_AES_GCM256);
  }
}
