package io.quorate.gateway.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.DeleteIssuerRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.JoinToken;
import io.quorate.model.catalog.TenantDirectory;
import org.junit.jupiter.api.Test;

final class AppliedChangeTest {
  private static final IssuerRecord ISSUER = IssuerRecord.newBuilder().setName("corp").build();
  private static final CatalogView BEFORE = CatalogView.newBuilder().setRevision(8).build();
  private static final CatalogView WITH = BEFORE.toBuilder().addIssuers(ISSUER).build();

  @Test
  void aViewHasAChangeOnceItIsAsNewOrShowsTheRecord() {
    AppliedChange put =
        new AppliedChange(
            CatalogChange.newBuilder().setPutIssuer(ISSUER).build(),
            CatalogChanged.newBuilder().setRevision(9).setIssuer(ISSUER).build());
    assertThat(put.isIn(TenantDirectory.of(BEFORE))).isFalse();
    assertThat(put.isIn(TenantDirectory.of(WITH))).isTrue();
    assertThat(put.isIn(TenantDirectory.of(BEFORE.toBuilder().setRevision(9).build()))).isTrue();
  }

  @Test
  void aGroupsScheduleIsWaitedFor() {
    GroupRecord.Builder group = GroupRecord.newBuilder().setGroupId("g1");
    CatalogView without = BEFORE.toBuilder().addGroups(group).build();
    group.getBackupScheduleBuilder().setCron("@daily");
    AppliedChange put =
        new AppliedChange(
            CatalogChange.getDefaultInstance(),
            CatalogChanged.newBuilder().setRevision(9).setGroup(group).build());
    assertThat(put.isIn(TenantDirectory.of(without))).isFalse();
    assertThat(put.isIn(TenantDirectory.of(BEFORE.toBuilder().addGroups(group).build()))).isTrue();
  }

  @Test
  void whatWasDeletedIsShownUntilTheViewIsAsNew() {
    AppliedChange deletion =
        new AppliedChange(
            CatalogChange.newBuilder()
                .setDeleteIssuer(DeleteIssuerRequest.newBuilder().setName("corp"))
                .build(),
            CatalogChanged.newBuilder().setRevision(9).setIssuer(ISSUER).build());
    assertThat(deletion.isIn(TenantDirectory.of(WITH))).isFalse();
    assertThat(deletion.isIn(TenantDirectory.of(BEFORE.toBuilder().setRevision(10).build())))
        .isTrue();
  }

  @Test
  void whatViewsDoNotHaveIsNotWaitedFor() {
    AppliedChange token =
        new AppliedChange(
            CatalogChange.getDefaultInstance(),
            CatalogChanged.newBuilder()
                .setRevision(9)
                .setJoinToken(JoinToken.getDefaultInstance())
                .build());
    assertThat(token.isIn(TenantDirectory.of(BEFORE))).isTrue();
  }
}
