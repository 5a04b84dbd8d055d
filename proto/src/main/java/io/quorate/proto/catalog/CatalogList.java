package io.quorate.proto.catalog;

import com.google.protobuf.Parser;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RemovedTenant;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One list of a {@link CatalogView}. Users have none, because password hashes leave {@code meta}
 * only on a lookup.
 *
 * @param prefix of the names of its records
 * @param field its number in the view
 */
public record CatalogList<T>(
    String prefix,
    int field,
    Parser<T> parser,
    Function<CatalogView, List<T>> getter,
    BiConsumer<CatalogView.Builder, List<T>> setter) {
  public static final List<CatalogList<?>> ALL =
      List.of(
          new CatalogList<>(
              CatalogKeys.NODES,
              CatalogView.NODES_FIELD_NUMBER,
              NodeRecord.parser(),
              CatalogView::getNodesList,
              (view, all) -> view.clearNodes().addAllNodes(all)),
          new CatalogList<>(
              CatalogKeys.GROUPS,
              CatalogView.GROUPS_FIELD_NUMBER,
              GroupRecord.parser(),
              CatalogView::getGroupsList,
              (view, all) -> view.clearGroups().addAllGroups(all)),
          new CatalogList<>(
              CatalogKeys.TENANTS,
              CatalogView.TENANTS_FIELD_NUMBER,
              TenantRecord.parser(),
              CatalogView::getTenantsList,
              (view, all) -> view.clearTenants().addAllTenants(all)),
          new CatalogList<>(
              CatalogKeys.ROUTES,
              CatalogView.ROUTES_FIELD_NUMBER,
              ShardRangeRecord.parser(),
              CatalogView::getRoutesList,
              (view, all) -> view.clearRoutes().addAllRoutes(all)),
          new CatalogList<>(
              CatalogKeys.ROLES,
              CatalogView.ROLES_FIELD_NUMBER,
              RoleRecord.parser(),
              CatalogView::getRolesList,
              (view, all) -> view.clearRoles().addAllRoles(all)),
          new CatalogList<>(
              CatalogKeys.REMOVED_TENANTS,
              CatalogView.REMOVED_TENANTS_FIELD_NUMBER,
              RemovedTenant.parser(),
              CatalogView::getRemovedTenantsList,
              (view, all) -> view.clearRemovedTenants().addAllRemovedTenants(all)),
          new CatalogList<>(
              CatalogKeys.SIGNING_KEYS,
              CatalogView.SIGNING_KEYS_FIELD_NUMBER,
              SigningKeyRecord.parser(),
              CatalogView::getSigningKeysList,
              (view, all) -> view.clearSigningKeys().addAllSigningKeys(all)),
          new CatalogList<>(
              CatalogKeys.ISSUERS,
              CatalogView.ISSUERS_FIELD_NUMBER,
              IssuerRecord.parser(),
              CatalogView::getIssuersList,
              (view, all) -> view.clearIssuers().addAllIssuers(all)),
          new CatalogList<>(
              CatalogKeys.RUNNING_JOBS,
              CatalogView.JOBS_FIELD_NUMBER,
              JobRecord.parser(),
              CatalogView::getJobsList,
              (view, all) -> view.clearJobs().addAllJobs(all)),
          new CatalogList<>(
              CatalogKeys.REVOCATIONS,
              CatalogView.REVOCATIONS_FIELD_NUMBER,
              RevocationRecord.parser(),
              CatalogView::getRevocationsList,
              (view, all) -> view.clearRevocations().addAllRevocations(all)));

  public List<T> of(CatalogView view) {
    return getter.apply(view);
  }
}
