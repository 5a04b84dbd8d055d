package io.quorate.storage.control.admin.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.JoinRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.op.LostVersions;
import io.quorate.storage.cluster.catalog.CatalogContent;
import io.quorate.storage.cluster.catalog.NodeRecordPlan;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster of n1 and n2 that a release without format levels has created. */
class FormatLevelsTest {
  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  @BeforeEach
  void thereIsAClusterWithoutALevel() {
    catalog.put(CatalogKeys.CLUSTER, ClusterRecord.newBuilder().setClusterId("c").build());
    catalog.put(CatalogKeys.node("n1"), node("n1", 0));
    catalog.put(CatalogKeys.node("n2"), node("n2", 0));
  }

  @Test
  void theLevelRisesToTheLowestThatAllNodesReport() {
    assertThat(report(node("n1", 4), node("n2", 0))).isEmpty();

    var _ = done(report(node("n1", 4), node("n2", 3)).orElseThrow());

    assertThat(view().getCluster().getFormatLevel()).isEqualTo(3);
    assertThat(catalog.audit())
        .extracting(AuditRecord::getAction)
        .containsExactly("cluster.raise_format_level");
    assertThat(report(node("n1", 4), node("n2", 3))).isEmpty();
  }

  @Test
  void versionsFromBeforeTheUpgradeMayBeIncomplete() {
    var _ = done(report(node("n1", 14), node("n2", 14)).orElseThrow());
    TenantRecord tenant = TenantRecord.getDefaultInstance();
    long raisedMs = catalog.audit().get(0).getTimeMs();

    assertThat(VersionLosses.since(view().getCluster(), tenant, raisedMs))
        .containsExactly(LostVersions.ALL_KEYS);
    assertThat(VersionLosses.since(view().getCluster(), tenant, raisedMs + 1)).isEmpty();
  }

  @Test
  void aSilentNodeHoldsTheLevelBackWhateverItOnceReported() {
    var _ = report(node("n2", 3));

    assertThat(report(node("n1", 3))).isEmpty();
  }

  @Test
  void anEarlierVersionThatJoinsMeanwhileHoldsTheLevelBack() {
    CatalogChange.Builder raise = report(node("n1", 3), node("n2", 3)).orElseThrow();
    join(node("n3", 0));

    assertThatThrownBy(() -> done(raise)).hasMessageContaining("node n3 understands only");
    assertThat(view().getCluster().getFormatLevel()).isZero();
  }

  @Test
  void aNodeBelowTheLevelCannotJoin() {
    var _ = done(report(node("n1", 3), node("n2", 3)).orElseThrow());

    assertThatThrownBy(() -> join(node("n3", 0))).hasMessageContaining("the cluster has level 3");
    join(node("n3", 3));
    assertThat(view().getNodesCount()).isEqualTo(3);
  }

  private Optional<CatalogChange.Builder> report(NodeRecord... nodes) {
    NodeRecordPlan.plan(content(), Map.of(), List.of(nodes)).ifPresent(catalog::apply);
    return FormatLevels.next(view(), List.of(nodes));
  }

  private void join(NodeRecord node) {
    CatalogChange create =
        CatalogChange.newBuilder().setCreateJoinToken(CreateJoinTokenRequest.newBuilder()).build();
    String token = catalog.change(administration, create).getJoinToken().getToken();
    var _ =
        done(
            CatalogChange.newBuilder()
                .setJoin(JoinRequest.newBuilder().setNode(node).setToken(token)));
  }

  private Object done(CatalogChange.Builder change) {
    return catalog.change(administration, change.build());
  }

  private CatalogContent content() {
    return CatalogContent.of(1, catalog.list("", "", Integer.MAX_VALUE));
  }

  private CatalogView view() {
    return content().view();
  }

  private static NodeRecord node(String id, int level) {
    return NodeRecord.newBuilder()
        .setNodeId(id)
        .setIncarnation(id)
        .setAddress(id + ":7000")
        .setFormatLevel(level)
        .build();
  }
}
