package io.quorate.storage.cluster.catalog;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeys;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;

/** Makes the keys that sign users' tokens: RSA, 2048 bits, for RS256. Slow; not for event loops. */
public final class SigningKeys {
  private static final int BITS = 2_048;

  private SigningKeys() {}

  /** Generates an encrypted key that starts signing immediately. */
  public static SigningKeyRecord generate(long nowMs, MasterKeys masterKeys) {
    KeyPairGenerator generator;
    try {
      generator = KeyPairGenerator.getInstance("RSA");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
    generator.initialize(BITS);
    KeyPair pair = generator.generateKeyPair();
    SigningKeyRecord key =
        SigningKeyRecord.newBuilder()
            .setKeyId(UUID.randomUUID().toString())
            .setPublicKey(ByteString.copyFrom(pair.getPublic().getEncoded()))
            .setPrivateKey(ByteString.copyFrom(pair.getPrivate().getEncoded()))
            .setCreatedAtMs(nowMs)
            .setSignsFromMs(nowMs)
            .build();
    return sealed(key, masterKeys);
  }

  /** Returns the key encrypted under the current master key. */
  public static SigningKeyRecord sealed(SigningKeyRecord key, MasterKeys masterKeys) {
    String name = CatalogKeys.signingKey(key.getKeyId());
    byte[] secret =
        key.getSealedPrivateKey().isEmpty()
            ? key.getPrivateKey().toByteArray()
            : masterKeys.open(name, key.getSealedPrivateKey().toByteArray());
    return key.toBuilder()
        .clearPrivateKey()
        .setSealedPrivateKey(ByteString.copyFrom(masterKeys.seal(name, secret)))
        .build();
  }
}
