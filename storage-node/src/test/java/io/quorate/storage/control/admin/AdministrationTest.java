package io.quorate.storage.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration.Decision;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdministrationTest {
  private static final TenantRecord TENANT =
      TenantRecord.newBuilder().setTenantId(2).setName("a").setShards(16).build();
  private static final Actor STAFF =
      Actor.newBuilder().setTenant("system").setSubject("admin").setAddress("127.0.0.1").build();

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereIsATenant() {
    catalog.put(CatalogKeys.tenant("a"), TENANT);
  }

  private static CatalogChange window(String tenant, long windowMs) {
    return CatalogChange.newBuilder()
        .setActor(STAFF)
        .setUpdateTenant(
            UpdateTenantRequest.newBuilder().setName(tenant).setHistoryWindowMs(windowMs))
        .build();
  }

  @Test
  void whatIsDoneStandsInTheAuditLog() {
    TenantRecord next = catalog.change(administration, window("a", 60_000)).getTenant();

    assertThat(next.getHistoryWindowMs()).isEqualTo(60_000);
    assertThat(catalog.get(CatalogKeys.tenant("a")).orElseThrow().value())
        .isEqualTo(next.toByteArray());
    assertThat(catalog.audit())
        .containsExactly(
            AuditRecord.newBuilder()
                .setSequence(1)
                .setTimeMs(MapCatalog.NOW_MS)
                .setActor(STAFF)
                .setAction("tenant.update")
                .setTarget("tenant/a")
                .setTenant("a")
                .setResult("ok")
                .addDetails(
                    AuditRecord.Detail.newBuilder()
                        .setName("history_window_ms")
                        .setValue("from none to 60000"))
                .build());
  }

  @Test
  void whatIsRefusedStandsThereTooAndChangesNothing() {
    assertThatThrownBy(() -> catalog.change(administration, window("b", 60_000)))
        .isInstanceOfSatisfying(
            QuorateException.class,
            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.NOT_FOUND));
    assertThatThrownBy(() -> catalog.change(administration, CatalogChange.getDefaultInstance()))
        .isInstanceOf(QuorateException.class);

    assertThat(catalog.audit())
        .extracting(AuditRecord::getResult)
        .containsExactly("not_found", "invalid_argument");
    assertThat(catalog.get(CatalogKeys.tenant("b"))).isEmpty();
  }

  @Test
  void ofTwoThatWereDecidedOnTheSameStateOneFails() {
    Decision first = administration.decide(catalog, window("a", 60_000), 1);
    Decision second = administration.decide(catalog, window("unrelated", 60_000), 1);

    assertThat(catalog.apply(first.transaction())).isTrue();
    assertThat(catalog.apply(second.transaction())).isFalse();
  }
}
