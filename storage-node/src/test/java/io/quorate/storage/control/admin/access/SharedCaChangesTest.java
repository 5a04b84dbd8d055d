package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CaBinding;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ClientCas;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.SharedCaChange;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.SharedCas;
import io.quorate.model.certs.Signer;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.tls.ClientCa;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedCaChangesTest {
  private static final ByteString CA = authority();

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereAreTenants() {
    level(FormatLevel.FLEET);
    put(TenantRecord.newBuilder().setTenantId(1).setName("system"));
    put(TenantRecord.newBuilder().setTenantId(2).setName("a").setShards(1));
    put(TenantRecord.newBuilder().setTenantId(3).setName("b").setShards(1));
  }

  @Test
  void aSharedCaWaitsForTheUpgrade() {
    level(FormatLevel.OPERATIONS);

    assertThatThrownBy(() -> share("k", false, CA)).hasMessageContaining("format level 16");
  }

  /** Nodes and gateways of other versions read these bytes. */
  @Test
  void golden() {
    assertThat(HexFormat.of().formatHex(share("k", false).toByteArray()))
        .isEqualTo("0801120673797374656d820905080112016b880901");
    assertThat(HexFormat.of().formatHex(bind("p", "a", false).toByteArray()))
        .isEqualTo("08021201611801fa08050801120170");
  }

  @Test
  void anExistingUserMustHaveTheRolesThatABindingNames() {
    share("k", false, CA);
    bind("p", "a", false, "owner");
    bind("p", "b", true);

    assertThatThrownBy(() -> bind("p", "a", true, "reader")).hasMessageContaining("roles (owner)");
    assertThat(tenant("a").getCaBindingsList()).isEmpty();
    assertThat(bind("p", "a", true, "owner")).isEqualTo(bind("p", "a", true));
  }

  @Test
  void aBindingCreatesItsUserAndCanBeRepeated() {
    share("k", false, CA);

    assertThat(bind("p", "a", false)).isEqualTo(bind("p", "a", false));
    assertThat(catalog.get(CatalogKeys.user(2, "p")).orElseThrow().parse(UserRecord.parser()))
        .returns(List.of("writer"), UserRecord::getRolesList);
    assertThat(actions(2)).containsExactly("shared_ca.bind", "user.create", "shared_ca.bind");
  }

  @Test
  void aNameMovesOnlyOnRequest() {
    share("k", false, CA);
    bind("p", "a", false);

    assertThatThrownBy(() -> bind("p", "b", false)).hasMessageContaining("bound to tenant a");
    assertThat(catalog.get(CatalogKeys.user(3, "p"))).isEmpty();

    assertThat(bind("p", "b", true).getCaBindingsList()).hasSize(1);
    assertThat(tenant("a").getCaBindingsList()).isEmpty();
    assertThat(actions(2)).endsWith("shared_ca.unbind");
  }

  @Test
  void aDeletedTenantKeepsItsNameUntilItIsUnbound() {
    share("k", false, CA);
    put(bind("p", "a", false).toBuilder().setRemoveAtMs(Long.MAX_VALUE));

    assertThatThrownBy(() -> bind("p", "b", false)).hasMessageContaining("bound to tenant a");
    change(SharedCaChange.newBuilder().setName("k").setUnbind("p"));
    assertThat(bind("p", "b", false).getCaBindingsList()).hasSize(1);
  }

  @Test
  void aRotationKeepsTheBindingsAndALaterCaOfTheSameNameHasNone() {
    share("k", false, CA);
    CaBinding binding = bind("p", "a", false).getCaBindings(0);

    assertThat(SharedCas.of(share("k", false, authority())).find(binding)).isPresent();
    change(SharedCaChange.newBuilder().setName("k").setDelete(true));
    assertThat(SharedCas.of(share("k", false, CA)).find(binding)).isEmpty();
    assertThat(bind("q", "a", false).getCaBindingsList()).hasSize(1);
  }

  @Test
  void anAuthorityIsEitherSharedOrOneTenants() {
    trust(false, CA);
    assertThatThrownBy(() -> share("k", true, CA)).hasMessageContaining("another tenant has");
    trust(false);
    assertThatThrownBy(() -> share("k", false, CA)).hasMessageContaining("is reserved");

    share("k", true, CA);
    assertThatThrownBy(() -> trust(true, CA)).hasMessageContaining("is shared");
    assertThatThrownBy(() -> share("other", true, CA)).hasMessageContaining("shared CA k has");

    share("k", false);
    assertThatThrownBy(() -> trust(false, CA)).hasMessageContaining("is reserved");
    assertThat(trust(true, CA).getClientCasList()).containsExactly(CA);
  }

  @Test
  void invalidAndExcessiveChangesAreRejected() {
    assertThatThrownBy(() -> bind("p", "a", false)).hasMessageContaining("no such shared CA");
    assertThatThrownBy(() -> share("K/", false)).hasMessageContaining("name must be");
    share("k", false);
    assertThatThrownBy(() -> bind("a b", "a", false)).hasMessageContaining("user name must be");
    assertThatThrownBy(() -> bind("p", "system", false)).hasMessageContaining("one shard");
    for (int i = 0; i < 16; i++) {
      bind("p" + i, "a", false);
      share("k" + Math.max(1, i), false);
    }
    assertThatThrownBy(() -> bind("p", "a", false)).hasMessageContaining("at most 16");
    assertThatThrownBy(() -> share("more", false)).hasMessageContaining("limit of 16");
  }

  private TenantRecord share(String name, boolean takeOver, ByteString... certificates) {
    return change(
        SharedCaChange.newBuilder()
            .setName(name)
            .setPut(
                SharedCaChange.Put.newBuilder()
                    .addAllCertificates(List.of(certificates))
                    .setTakeOver(takeOver)));
  }

  private TenantRecord bind(String name, String tenant, boolean takeOver, String... roles) {
    return change(
        SharedCaChange.newBuilder()
            .setName("k")
            .setBind(
                SharedCaChange.Bind.newBuilder()
                    .setCommonName(name)
                    .setTenant(tenant)
                    .setTenantId(tenant(tenant).getTenantId())
                    .addAllRoles(List.of(roles))
                    .setTakeOver(takeOver)));
  }

  private TenantRecord trust(boolean takeOver, ByteString... certificates) {
    ClientCas.Builder cas =
        ClientCas.newBuilder()
            .setTenantId(2)
            .addAllCertificates(List.of(certificates))
            .setTakeOver(takeOver);
    return change(
        CatalogChange.newBuilder()
            .setUpdateTenant(UpdateTenantRequest.newBuilder().setName("a").setClientCas(cas)));
  }

  private TenantRecord change(SharedCaChange.Builder change) {
    return change(CatalogChange.newBuilder().setSharedCa(change));
  }

  private TenantRecord change(CatalogChange.Builder change) {
    change.setActor(Actor.newBuilder().setTenant("system").setSubject("admin"));
    return catalog.change(administration, change.build()).getTenant();
  }

  private List<String> actions(int tenantId) {
    return catalog.auditLines(tenantId).stream()
        .map(AuditLine::read)
        .map(AuditRecord::getAction)
        .toList();
  }

  private TenantRecord tenant(String name) {
    return catalog.get(CatalogKeys.tenant(name)).orElseThrow().parse(TenantRecord.parser());
  }

  private void put(TenantRecord.Builder tenant) {
    catalog.put(CatalogKeys.tenant(tenant.getName()), tenant.build());
  }

  private void level(FormatLevel level) {
    catalog.put(
        CatalogKeys.CLUSTER, ClusterRecord.newBuilder().setFormatLevel(level.number()).build());
  }

  private static ByteString authority() {
    return new ClientCa(Signer.authority(Duration.ofDays(1)).certificate()).der();
  }
}
