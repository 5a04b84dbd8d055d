package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.RotateSigningKeyRequest;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.storage.cluster.catalog.SigningKeys;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SigningKeyRotationTest {
  private static final String MASTER_KEY = MasterKeys.newKey();
  private static final SigningKeyRecord KEY = SigningKeys.generate(0, MasterKeys.parse(MASTER_KEY));

  private final MasterKeySource masterKeys = MasterKeySource.text(MASTER_KEY);
  private final Administration administration = new Administration(600_000, masterKeys, 1);
  private final MapCatalog catalog = new MapCatalog();

  private SigningKeyRecord rotate(long publishMs) {
    return catalog
        .change(
            administration,
            CatalogChange.newBuilder()
                .setRotateSigningKey(
                    RotateSigningKeyRequest.newBuilder().setPublishMs(publishMs).setKey(KEY))
                .build())
        .getSigningKey();
  }

  @Test
  void aNewKeyIsPublishedBeforeItSigns() throws Exception {
    SigningKeyRecord told = rotate(0);
    assertThat(told.getSignsFromMs()).isEqualTo(MapCatalog.NOW_MS + 600_000);
    assertThat(told.getCreatedAtMs()).isEqualTo(MapCatalog.NOW_MS);
    assertThat(told.getPublicKey()).isEqualTo(KEY.getPublicKey());
    assertThat(told.getPrivateKey()).isEmpty();

    String name = CatalogKeys.signingKey(told.getKeyId());
    SigningKeyRecord kept = SigningKeyRecord.parseFrom(catalog.get(name).orElseThrow().value());
    assertThat(kept.getPrivateKey()).isEmpty();
    assertThat(masterKeys.keys().orElseThrow().open(name, kept.getSealedPrivateKey().toByteArray()))
        .isEqualTo(
            MasterKeys.parse(MASTER_KEY).open(name, KEY.getSealedPrivateKey().toByteArray()));
    assertThat(catalog.audit())
        .singleElement()
        .matches(line -> line.getTarget().equals("signing-key/" + told.getKeyId()));
  }

  @Test
  void aRotationDuringAnothersGenerationIsRejectedAndAudited() {
    CatalogChange withoutKey =
        CatalogChange.newBuilder()
            .setRotateSigningKey(RotateSigningKeyRequest.getDefaultInstance())
            .build();

    assertThatThrownBy(() -> catalog.change(administration, withoutKey))
        .hasMessageContaining("rotation is already in progress");
    assertThat(catalog.audit())
        .singleElement()
        .matches(line -> line.getResult().equals("conflict"));
  }

  @Test
  void oneAfterTheOther() {
    var _ = rotate(1_000);
    assertThatThrownBy(() -> rotate(1_000)).hasMessageContaining("rotation is already in progress");
  }

  @Test
  void aKeyThatNobodyKnowsYetMustNotSign() {
    assertThatThrownBy(() -> rotate(999)).hasMessageContaining("1 second");
  }

  @Test
  void aRevocationIsImmediateAndReplacesAPendingKey() {
    var _ = rotate(TimeUnit.DAYS.toMillis(7));
    var revocation =
        RotateSigningKeyRequest.newBuilder()
            .setRevokeOlder(true)
            .setKey(SigningKeys.generate(0, MasterKeys.parse(MASTER_KEY)));

    CatalogChanged changed =
        catalog.change(
            administration, CatalogChange.newBuilder().setRotateSigningKey(revocation).build());

    assertThat(changed.getSigningKey().getSignsFromMs()).isEqualTo(MapCatalog.NOW_MS + 1_000);
    assertThat(catalog.get(CatalogKeys.signingKey(KEY.getKeyId()))).isEmpty();
  }
}
