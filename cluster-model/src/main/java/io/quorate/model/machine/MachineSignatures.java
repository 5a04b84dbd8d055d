package io.quorate.model.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.proto.error.ErrorCode;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.X509EncodedKeySpec;

/** Signs the requests of machines, with a machine key or with the authority's key. */
public final class MachineSignatures {
  /** Keeps a signature from being valid for anything else, such as a certificate. */
  private static final byte[] PURPOSE = "quorate machine request 1\n".getBytes(UTF_8);

  private MachineSignatures() {}

  public static ByteString sign(ByteString request, PrivateKey key) {
    try {
      Signature signer = Signature.getInstance(algorithm(key));
      signer.initSign(key);
      signer.update(PURPOSE);
      signer.update(request.toByteArray());
      return ByteString.copyFrom(signer.sign());
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("can't sign with this " + key.getAlgorithm() + " key", e);
    }
  }

  public static boolean isValid(ByteString request, ByteString signature, PublicKey key) {
    try {
      Signature verifier = Signature.getInstance(algorithm(key));
      verifier.initVerify(key);
      verifier.update(PURPOSE);
      verifier.update(request.toByteArray());
      return verifier.verify(signature.toByteArray());
    } catch (GeneralSecurityException malformed) {
      return false;
    }
  }

  public static boolean isPair(PublicKey publicKey, PrivateKey privateKey) {
    return isValid(ByteString.EMPTY, sign(ByteString.EMPTY, privateKey), publicKey);
  }

  /** Parses the public key of a machine or a server; throws INVALID_ARGUMENT if it is not one. */
  public static PublicKey publicKey(ByteString encoded) {
    try {
      return KeyFactory.getInstance("EC")
          .generatePublic(new X509EncodedKeySpec(encoded.toByteArray()));
    } catch (GeneralSecurityException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid public key: it is not an ECDSA key", e);
    }
  }

  /** The JDK's name of the signature algorithm for a key. */
  public static String algorithm(Key key) {
    if (key instanceof EdECKey edwards) {
      return edwards.getParams().getName();
    }
    return key instanceof RSAKey ? "SHA256withRSA" : "SHA256withECDSA";
  }
}
