package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.access.SignedToken;
import io.quorate.model.access.TokenVerifier;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class TokenSignerTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final String MASTER_KEY = MasterKeys.newKey();
  private static final TestKeys FIRST = TestKeys.generate("first");
  private static final TestKeys SECOND = TestKeys.generate("second");

  @AfterAll
  static void close() {
    VERTX.close();
  }

  private static SigningKeyRecord sealed(TestKeys key, long signsFromMs, String masterKey) {
    String name = CatalogKeys.signingKey(key.keyId());
    byte[] secret = key.pair().getPrivate().getEncoded();
    return key.record(1).toBuilder()
        .clearPrivateKey()
        .setSealedPrivateKey(ByteString.copyFrom(MasterKeys.parse(masterKey).seal(name, secret)))
        .setSignsFromMs(signsFromMs)
        .build();
  }

  private static TokenSigner signer(MasterKeySource masterKeys, SigningKeyRecord... keys) {
    return new TokenSigner(VERTX, new TestKeys.Catalogs(TestKeys.catalog(keys)), masterKeys);
  }

  private static String keyOf(String token) {
    return (String)
        SignedToken.parse(token, TokenVerifier.MAX_LENGTH).orElseThrow().header().get("kid");
  }

  @Test
  void aNewKeySignsWhenItsTimeHasCome() {
    TokenSigner signer =
        signer(
            MasterKeySource.text(MASTER_KEY),
            sealed(FIRST, 10, MASTER_KEY),
            sealed(SECOND, 1_000, MASTER_KEY));
    assertThat(keyOf(signer.sign(new JsonObject(), 999))).isEqualTo("first");
    assertThat(keyOf(signer.sign(new JsonObject(), 1_000))).isEqualTo("second");
  }

  @Test
  void aKeyThatCantBeOpenedIsPassedOver() {
    TokenSigner signer =
        signer(
            MasterKeySource.text(MASTER_KEY),
            sealed(FIRST, 10, MASTER_KEY),
            sealed(SECOND, 20, MasterKeys.newKey()));
    assertThat(keyOf(signer.sign(new JsonObject(), 30))).isEqualTo("first");
  }

  @Test
  void withoutAMasterKeyNothingIsSigned() {
    TokenSigner signer = signer(MasterKeySource.NONE, sealed(FIRST, 10, MASTER_KEY));
    assertThatThrownBy(() -> signer.sign(new JsonObject(), 30)).hasMessageContaining("master key");
  }
}
