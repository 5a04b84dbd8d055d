package io.quorate.model.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.access.SignedToken.Algorithm;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** A token has one valid spelling, although vertx-auth-jwt alone would accept more. */
final class SignedTokenTest {
  private final KeyPair ec = generate("EC", 256);

  private static KeyPair generate(String type, int bits) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
      generator.initialize(bits);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void onlyTheSignersKeyVerifiesAToken() throws GeneralSecurityException {
    String input = input(Algorithm.ES256, 0);
    SignedToken token = token(input, sign(input, ec, "SHA256withECDSAinP1363Format"));

    assertThat(token.isSignedBy(ec.getPublic(), Algorithm.ES256)).isTrue();
    assertThat(token.isSignedBy(generate("EC", 256).getPublic(), Algorithm.ES256)).isFalse();
  }

  @Test
  void aSignatureInDerIsRejected() throws GeneralSecurityException {
    String input = input(Algorithm.ES256, 0);
    SignedToken token = token(input, sign(input, ec, "SHA256withECDSA"));

    assertThat(token.isSignedBy(ec.getPublic(), Algorithm.ES256)).isFalse();
  }

  @Test
  void aSignatureWithoutItsFinalZeroIsRejected() throws GeneralSecurityException {
    // The search takes about 256 signatures, which are slow with a longer key.
    KeyPair rsa = generate("RSA", 1_024);
    String input;
    byte[] signature;
    int number = 0;
    do {
      input = input(Algorithm.RS256, number++);
      signature = sign(input, rsa, "SHA256withRSA");
    } while (signature[signature.length - 1] != 0);
    byte[] shortened = Arrays.copyOf(signature, signature.length - 1);

    assertThat(token(input, signature).isSignedBy(rsa.getPublic(), Algorithm.RS256)).isTrue();
    assertThat(token(input, shortened).isSignedBy(rsa.getPublic(), Algorithm.RS256)).isFalse();
  }

  /** The expiry is in the past, because the caller checks it. */
  private static String input(Algorithm algorithm, int expiry) {
    return encode(("{\"alg\":\"" + algorithm + "\"}").getBytes(UTF_8))
        + "."
        + encode(("{\"exp\":" + expiry + "}").getBytes(UTF_8));
  }

  private static byte[] sign(String input, KeyPair keys, String algorithm)
      throws GeneralSecurityException {
    Signature signer = Signature.getInstance(algorithm);
    signer.initSign(keys.getPrivate());
    signer.update(input.getBytes(UTF_8));
    return signer.sign();
  }

  private static SignedToken token(String input, byte[] signature) {
    return SignedToken.parse(input + "." + encode(signature), 4_096).orElseThrow();
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
