package io.quorate.storage.control.admin.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.PurgeTenantRequest;
import io.quorate.internal.v1.RemovedTenant;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.SuspendTenantRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UndeleteTenantRequest;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A tenant's whole life in the catalog, from its creation to the last trace of it. */
class TenantAdministrationTest {
  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void threeGroupsAndTwoTenants() {
    for (String group : List.of("g1", "g2", "g3", "meta")) {
      catalog.put(CatalogKeys.group(group), GroupRecord.newBuilder().setGroupId(group).build());
    }
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(1).setName("system").build());
    catalog.put(
        CatalogKeys.tenant("default"),
        TenantRecord.newBuilder().setTenantId(2).setName("default").setShards(16).build());
    catalog.put(
        CatalogKeys.route(2, 0),
        ShardRangeRecord.newBuilder().setTenantId(2).setLastShard(15).setGroupId("g1").build());
  }

  private TenantRecord create(CreateTenantRequest.Builder request) {
    return change(CatalogChange.newBuilder().setCreateTenant(request));
  }

  private TenantRecord create(String name) {
    return create(CreateTenantRequest.newBuilder().setName(name));
  }

  private TenantRecord change(CatalogChange.Builder change) {
    return catalog.change(administration, change.build()).getTenant();
  }

  private TenantRecord delete(String name, long graceMs) {
    return change(
        CatalogChange.newBuilder()
            .setDeleteTenant(DeleteTenantRequest.newBuilder().setName(name).setGraceMs(graceMs)));
  }

  private TenantRecord purge(TenantRecord tenant, boolean dataIsGone) {
    return change(
        CatalogChange.newBuilder()
            .setPurgeTenant(
                PurgeTenantRequest.newBuilder()
                    .setName(tenant.getName())
                    .setTenantId(tenant.getTenantId())
                    .setDataIsGone(dataIsGone)));
  }

  private List<ShardRangeRecord> routes(TenantRecord tenant) {
    return new CatalogTransaction(catalog, 0)
        .list(CatalogKeys.routes(tenant.getTenantId()), 99, ShardRangeRecord.parser());
  }

  private long epoch() {
    return CatalogNumbers.read(catalog.get(CatalogKeys.EPOCH).orElseThrow().value());
  }

  private void refuses(ErrorCode code, Runnable change) {
    assertThatThrownBy(change::run)
        .isInstanceOfSatisfying(
            QuorateException.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
  }

  @Test
  void aNewTenantHasItsShardsWhereThereIsMostRoom() {
    TenantRecord small = create(CreateTenantRequest.newBuilder().setName("small").setShards(1));
    assertThat(small.getTenantId()).isEqualTo(3);
    assertThat(routes(small)).extracting(ShardRangeRecord::getGroupId).containsExactly("g2");
    long before = epoch();
    TenantRecord two = create(CreateTenantRequest.newBuilder().setName("two").setShards(2));
    assertThat(routes(two)).extracting(ShardRangeRecord::getGroupId).containsExactly("g2", "g3");
    assertThat(routes(two)).extracting(ShardRangeRecord::getEpoch).containsOnly(before + 1);
    assertThat(epoch()).isEqualTo(before + 1);
    assertThat(routes(create("large")))
        .extracting(ShardRangeRecord::getGroupId)
        .containsExactly("g1", "g2", "g3");
  }

  @Test
  void whoHasGroupsOfItsOwnIsAloneThere() {
    TenantRecord own =
        create(CreateTenantRequest.newBuilder().setName("own").addAllowedGroups("g3"));
    assertThat(routes(own)).extracting(ShardRangeRecord::getGroupId).containsExactly("g3");
    assertThat(routes(create("other")))
        .extracting(ShardRangeRecord::getGroupId)
        .containsExactly("g1", "g2");
    refuses(
        ErrorCode.INVALID_ARGUMENT,
        () -> create(CreateTenantRequest.newBuilder().setName("x").addAllowedGroups("meta")));
  }

  @Test
  void whatCannotBeIsRefused() {
    refuses(ErrorCode.CONFLICT, () -> create("default"));
    for (String name : List.of("", "A", "-a", "a/b", "a:b", "ä", "a".repeat(64))) {
      refuses(ErrorCode.INVALID_ARGUMENT, () -> create(name));
    }
    refuses(
        ErrorCode.INVALID_ARGUMENT,
        () -> create(CreateTenantRequest.newBuilder().setName("a").setShards(3)));
    refuses(ErrorCode.INVALID_ARGUMENT, () -> delete("system", 0));
    refuses(ErrorCode.NOT_FOUND, () -> delete("nobody", 0));
    refuses(ErrorCode.INVALID_ARGUMENT, () -> delete("default", Long.MAX_VALUE));
  }

  @Test
  void quotasAreSetAsAWholeAndTakenAway() {
    StorageQuota quota = StorageQuota.newBuilder().setMaxBytes(100).setWarnPercent(50).build();
    UpdateTenantRequest.Builder set =
        UpdateTenantRequest.newBuilder().setName("default").setStorageQuota(quota);
    assertThat(change(CatalogChange.newBuilder().setUpdateTenant(set)).getStorageQuota())
        .isEqualTo(quota);
    set.setStorageQuota(StorageQuota.getDefaultInstance());
    assertThat(change(CatalogChange.newBuilder().setUpdateTenant(set)).hasStorageQuota()).isFalse();
  }

  @Test
  void aSuspendedTenantStaysSoWhenItIsUndeleted() {
    change(
        CatalogChange.newBuilder()
            .setSuspendTenant(
                SuspendTenantRequest.newBuilder().setName("default").setSuspended(true)));
    assertThat(delete("default", 5).getRemoveAtMs()).isEqualTo(MapCatalog.NOW_MS + 5);
    TenantRecord back =
        change(
            CatalogChange.newBuilder()
                .setUndeleteTenant(UndeleteTenantRequest.newBuilder().setName("default")));
    assertThat(back.getRemoveAtMs()).isZero();
    assertThat(back.getSuspended()).isTrue();
  }

  @Test
  void aTenantIsNotPurgedBeforeItsTime() {
    TenantRecord tenant = create("a");
    refuses(ErrorCode.CONFLICT, () -> purge(tenant, false));
    delete("a", 1);
    refuses(ErrorCode.CONFLICT, () -> purge(tenant, false));
    assertThat(routes(tenant)).isNotEmpty();
  }

  @Test
  void nothingIsLeftOfAPurgedTenantAndItsNameIsFree() {
    TenantRecord tenant =
        create(
            CreateTenantRequest.newBuilder()
                .setName("a")
                .setOwner(
                    CreateTenantRequest.Owner.newBuilder()
                        .setUsername("ann")
                        .setPasswordHash("h")));
    int id = tenant.getTenantId();
    assertThat(catalog.get(CatalogKeys.user(id, "ann"))).isPresent();
    for (int i = 0; i < 1_000; i++) {
      catalog.put(CatalogKeys.user(id, "user" + i), UserRecord.getDefaultInstance());
    }
    delete("a", 0);
    purge(tenant, false);
    assertThat(routes(tenant)).isEmpty();
    assertThat(removed(id).getHasRecords()).isTrue();

    TenantRecord namesake = create("a");
    assertThat(namesake.getTenantId()).isEqualTo(id + 1);
    purge(tenant, false);
    assertThat(removed(id).getHasRecords()).isFalse();
    purge(tenant, true);
    assertThat(catalog.get(CatalogKeys.removedTenant(id))).isEmpty();
    assertThat(catalog.list(CatalogKeys.users(id), "", 9)).isEmpty();
    assertThat(catalog.get(CatalogKeys.tenant("a")).orElseThrow().value())
        .isEqualTo(namesake.toByteArray());
    assertThat(catalog.audit())
        .extracting(AuditRecord::getAction)
        .containsSubsequence("tenant.create", "tenant.delete", "tenant.purge");
  }

  @Test
  void theNumberOfARemovedTenantIsNeverGivenAgain() {
    TenantRecord last = delete("default", 0);
    purge(last, false);
    purge(last, true);
    assertThat(create("default").getTenantId()).isGreaterThan(last.getTenantId());
  }

  private RemovedTenant removed(int tenantId) {
    return new CatalogTransaction(catalog, 0)
        .get(CatalogKeys.removedTenant(tenantId), RemovedTenant.parser())
        .orElseThrow();
  }
}
