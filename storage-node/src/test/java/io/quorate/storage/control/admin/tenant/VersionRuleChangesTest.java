package io.quorate.storage.control.admin.tenant;

import static io.quorate.storage.control.admin.access.IdentityFixture.TENANT;
import static io.quorate.storage.control.admin.access.IdentityFixture.TENANT_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ApplyTenantRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ChangeVersionRuleRequest;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantState;
import io.quorate.internal.v1.VersionRule;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.op.LostVersions;
import io.quorate.proto.op.VersionRules;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.access.IdentityFixture;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionRuleChangesTest {
  private final MapCatalog catalog = new IdentityFixture().catalog;

  private CatalogChanged change(CatalogChange.Builder change) {
    return catalog.change(new Administration(600_000, MasterKeySource.NONE, 1), change.build());
  }

  private TenantRecord change(ChangeVersionRuleRequest.Builder request) {
    return change(CatalogChange.newBuilder().setChangeVersionRule(request)).getTenant();
  }

  private static ChangeVersionRuleRequest.Builder of(String prefix) {
    return ChangeVersionRuleRequest.newBuilder()
        .setTenant(TENANT)
        .setTenantId(TENANT_ID)
        .setPrefix(ByteString.copyFromUtf8(prefix));
  }

  private static VersionRule rule(String prefix, int versions) {
    return VersionRule.newBuilder()
        .setPrefix(ByteString.copyFromUtf8(prefix))
        .setVersions(versions)
        .build();
  }

  /** Applies a definition as an owner. */
  private TenantState apply(ApplyTenantRequest.Builder request) {
    request.setCallerTenantId(TENANT_ID).getTenantBuilder().setName(TENANT);
    return change(CatalogChange.newBuilder().setApplyTenant(request)).getApplied().getAfter();
  }

  private static ApplyTenantRequest.Builder declaring(VersionRule... rules) {
    return ApplyTenantRequest.newBuilder()
        .setSetsVersionRules(true)
        .addAllVersionRules(List.of(rules));
  }

  private List<String> audit() {
    return catalog.audit().stream()
        .map(line ->
            line.getAction()
                + " "
                + line.getDetailsList().stream()
                    .map(detail -> detail.getName() + "=" + detail.getValue())
                    .toList())
        .toList();
  }

  @Test
  void rulesAreSortedByTheirUnsignedBytes() {
    change(of("é").setVersions(1));
    change(of("a").setVersions(0));

    assertThat(change(of("").setVersions(100)).getVersionRulesList())
        .containsExactly(rule("", 100), rule("a", 0), rule("é", 1));
  }

  @Test
  void theAuditLogHasTheOldAndTheNewNumber() {
    change(of("a b").setVersions(10));
    assertThat(change(of("a b").setVersions(3)).getVersionRulesList())
        .containsExactly(rule("a b", 3));
    assertThat(change(of("a b")).getVersionRulesList()).isEmpty();

    assertThat(audit())
        .containsExactly(
            "version_rule.set [prefix=a%20b, versions=10]",
            "version_rule.set [prefix=a%20b, versions=3, old_versions=10]",
            "version_rule.delete [prefix=a%20b, old_versions=3]");
  }

  @Test
  void invalidChangesAreRejected() {
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(1).setName("system").build());

    assertThatThrownBy(() -> change(of("a").setVersions(101))).hasMessageContaining("0 to 100");
    assertThatThrownBy(() -> change(of("a").setVersions(-1))).hasMessageContaining("0 to 100");
    assertThatThrownBy(() -> change(of("a"))).hasMessageContaining("no version rule");
    assertThatThrownBy(() -> change(of("a").setVersions(1).setTenantId(TENANT_ID + 1)))
        .hasMessageContaining("no such tenant");
    assertThatThrownBy(() -> change(of("a").setVersions(1).setTenant("system").setTenantId(1)))
        .hasMessageContaining("holds no data");
  }

  @Test
  void aTenantsRulesAreBounded() {
    for (int i = 0; i < VersionRules.MAX_RULES - 1; i++) {
      change(of("p" + i).setVersions(2));
    }
    assertThatThrownBy(() -> change(of("x".repeat(2_000)).setVersions(2)))
        .hasMessageContaining("2048 bytes together");
    change(of("last").setVersions(2));

    assertThatThrownBy(() -> change(of("more").setVersions(2))).hasMessageContaining("at most 32");
    assertThat(change(of("last").setVersions(3)).getVersionRulesList()).contains(rule("last", 3));
    assertThat(apply(declaring(rule("more", 2)).setPrune(true)).getTenant().getVersionRulesList())
        .containsExactly(rule("more", 2));
  }

  @Test
  void aDefinitionRemovesRulesOnlyIfItHasTheListAndPrunes() {
    apply(declaring(rule("a", 2), rule("b", 2)));

    assertThat(
            apply(ApplyTenantRequest.newBuilder().setPrune(true)).getTenant().getVersionRulesList())
        .hasSize(2);
    assertThat(apply(declaring(rule("a", 5))).getTenant().getVersionRulesList())
        .containsExactly(rule("a", 5), rule("b", 2));
    assertThat(apply(declaring(rule("a", 5)).setPrune(true)).getTenant().getVersionRulesList())
        .containsExactly(rule("a", 5));
    assertThat(audit()).hasSize(4);
  }

  @Test
  void rulesChangeTheTagOfADefinitionOnlyWhileItHasSome() {
    String without = DefinitionTags.of(apply(ApplyTenantRequest.newBuilder()));

    assertThat(DefinitionTags.of(apply(declaring(rule("a", 2))))).isNotEqualTo(without);
    assertThat(DefinitionTags.of(apply(declaring().setPrune(true)))).isEqualTo(without);
  }

  @Test
  void theOldestPurgesBecomeOneOfAllKeys() {
    TenantRecord tenant = change(of("").setVersions(2));
    for (long i = 1; i <= 100; i++) {
      tenant = VersionLosses.with(tenant, i, i);
    }
    ClusterRecord cluster = ClusterRecord.getDefaultInstance();

    assertThat(VersionLosses.since(cluster, tenant, 37))
        .hasSize(LostVersions.MAX_DIGESTS)
        .startsWith(LostVersions.ALL_KEYS, 38L);
    assertThat(VersionLosses.since(cluster, tenant, 38)).doesNotContain(LostVersions.ALL_KEYS);
    assertThat(tenant.getVersionLossesCount()).isEqualTo(LostVersions.MAX_DIGESTS);
  }

  @Test
  void lostShardsHaveLostTheirVersions() {
    catalog.put(
        CatalogKeys.tenant(TENANT), LostShards.with(change(of("").setVersions(2)), 0, 0, true));
    TenantRecord tenant = change(CatalogChange.newBuilder().setAcceptLoss(TENANT)).getTenant();

    assertThat(VersionLosses.since(ClusterRecord.getDefaultInstance(), tenant, 1))
        .containsExactly(LostVersions.ALL_KEYS);
  }
}
