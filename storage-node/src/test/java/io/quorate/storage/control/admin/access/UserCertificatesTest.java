package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.DeleteUserRequest;
import io.quorate.internal.v1.DeletedUsers;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class UserCertificatesTest {
  private static final long SECOND_MS = 1_800_000_000_000L;

  private final IdentityFixture tenant = new IdentityFixture();

  @BeforeEach
  void theClusterIsUpgraded() {
    tenant.nowMs = SECOND_MS + 400;
    level(FormatLevel.SAFE_DEFAULTS);
  }

  @Test
  void onlyTheNameOfADeletedUserRejectsEarlierCertificates() {
    assertThat(createAndDelete("app")).isZero();
    tenant.nowMs += 60_000;
    assertThat(createAndDelete("other")).isZero();
    assertThat(createAndDelete("app")).isEqualTo(SECOND_MS + 1_000);
  }

  @Test
  void usersOfOneSecondShareNoCertificate() {
    var _ = createAndDelete("app");
    assertThat(createAndDelete("app")).isEqualTo(SECOND_MS + 1_000);
    assertThat(createAndDelete("app")).isEqualTo(SECOND_MS + 2_000);
  }

  @Test
  void anEvictedDeletionStillApplies() {
    for (int i = 0; i <= UserCertificates.MAX_DELETED; i++) {
      var _ = createAndDelete("user" + i);
    }
    assertThat(stored().getEntriesCount()).isEqualTo(UserCertificates.MAX_DELETED);
    assertThat(createAndDelete("user0")).isEqualTo(SECOND_MS + 1_000);
  }

  @Test
  void nothingIsStoredBeforeTheUpgrade() {
    level(FormatLevel.FLEET);
    var _ = createAndDelete("app");
    assertThat(stored().getEntriesList()).isEmpty();
  }

  /** Backups have these bytes. */
  @Test
  void golden() {
    var _ = createAndDelete("app");
    assertThat(CatalogKeys.deletedUsers(7)).isEqualTo("catalog/users-deleted/0000000007/");
    assertThat(HexFormat.of().formatHex(stored().toByteArray()))
        .isEqualTo("0a0c0a0361707010e8a7f1c2b134");
  }

  @Test
  void theRevocationListNamesADisabledUserOfATenantWithAnAuthority() {
    tenant.catalog.put(
        CatalogKeys.tenant(IdentityFixture.TENANT),
        TenantRecord.newBuilder()
            .setTenantId(IdentityFixture.TENANT_ID)
            .setName(IdentityFixture.TENANT)
            .setShards(1)
            .addClientCas(ByteString.copyFromUtf8("ca"))
            .build());
    var _ = tenant.user("app", "writer");
    String id = ExternalAccess.userId(IdentityFixture.TENANT_ID, "app");
    assertThat(tenant.isGood(id, 0)).isTrue();

    var _ =
        tenant.change(
            IdentityChange.newBuilder()
                .setUpdateUser(
                    UpdateUserRequest.newBuilder().setUsername("app").setDisabled(true)));

    assertThat(tenant.isGood(id, 0)).isFalse();
  }

  /** Returns the earliest start of a certificate that the user has accepted. */
  private long createAndDelete(String name) {
    long fromMs = tenant.user(name, "writer").getCertificatesFromMs();
    var _ =
        tenant.change(
            IdentityChange.newBuilder()
                .setDeleteUser(DeleteUserRequest.newBuilder().setUsername(name)));
    return fromMs;
  }

  private DeletedUsers stored() {
    return new CatalogTransaction(tenant.catalog, tenant.nowMs)
        .get(CatalogKeys.deletedUsers(IdentityFixture.TENANT_ID), DeletedUsers.parser())
        .orElse(DeletedUsers.getDefaultInstance());
  }

  private void level(FormatLevel level) {
    tenant.catalog.put(
        CatalogKeys.CLUSTER, ClusterRecord.newBuilder().setFormatLevel(level.number()).build());
  }
}
