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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;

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
    Consumer<CatalogView.Builder> clear,
    Insertion<T> insert,
    ObjIntConsumer<CatalogView.Builder> remove) {
  /** Inserts a record. That copies an array, while replacing the list would visit each record. */
  public interface Insertion<T> {
    void at(CatalogView.Builder view, int index, T record);
  }

  public static final List<CatalogList<?>> ALL =
      List.of(
          new CatalogList<>(
              CatalogKeys.NODES,
              CatalogView.NODES_FIELD_NUMBER,
              NodeRecord.parser(),
              CatalogView::getNodesList,
              CatalogView.Builder::clearNodes,
              CatalogView.Builder::addNodes,
              CatalogView.Builder::removeNodes),
          new CatalogList<>(
              CatalogKeys.GROUPS,
              CatalogView.GROUPS_FIELD_NUMBER,
              GroupRecord.parser(),
              CatalogView::getGroupsList,
              CatalogView.Builder::clearGroups,
              CatalogView.Builder::addGroups,
              CatalogView.Builder::removeGroups),
          new CatalogList<>(
              CatalogKeys.TENANTS,
              CatalogView.TENANTS_FIELD_NUMBER,
              TenantRecord.parser(),
              CatalogView::getTenantsList,
              CatalogView.Builder::clearTenants,
              CatalogView.Builder::addTenants,
              CatalogView.Builder::removeTenants),
          new CatalogList<>(
              CatalogKeys.ROUTES,
              CatalogView.ROUTES_FIELD_NUMBER,
              ShardRangeRecord.parser(),
              CatalogView::getRoutesList,
              CatalogView.Builder::clearRoutes,
              CatalogView.Builder::addRoutes,
              CatalogView.Builder::removeRoutes),
          new CatalogList<>(
              CatalogKeys.ROLES,
              CatalogView.ROLES_FIELD_NUMBER,
              RoleRecord.parser(),
              CatalogView::getRolesList,
              CatalogView.Builder::clearRoles,
              CatalogView.Builder::addRoles,
              CatalogView.Builder::removeRoles),
          new CatalogList<>(
              CatalogKeys.REMOVED_TENANTS,
              CatalogView.REMOVED_TENANTS_FIELD_NUMBER,
              RemovedTenant.parser(),
              CatalogView::getRemovedTenantsList,
              CatalogView.Builder::clearRemovedTenants,
              CatalogView.Builder::addRemovedTenants,
              CatalogView.Builder::removeRemovedTenants),
          new CatalogList<>(
              CatalogKeys.SIGNING_KEYS,
              CatalogView.SIGNING_KEYS_FIELD_NUMBER,
              SigningKeyRecord.parser(),
              CatalogView::getSigningKeysList,
              CatalogView.Builder::clearSigningKeys,
              CatalogView.Builder::addSigningKeys,
              CatalogView.Builder::removeSigningKeys),
          new CatalogList<>(
              CatalogKeys.ISSUERS,
              CatalogView.ISSUERS_FIELD_NUMBER,
              IssuerRecord.parser(),
              CatalogView::getIssuersList,
              CatalogView.Builder::clearIssuers,
              CatalogView.Builder::addIssuers,
              CatalogView.Builder::removeIssuers),
          new CatalogList<>(
              CatalogKeys.RUNNING_JOBS,
              CatalogView.JOBS_FIELD_NUMBER,
              JobRecord.parser(),
              CatalogView::getJobsList,
              CatalogView.Builder::clearJobs,
              CatalogView.Builder::addJobs,
              CatalogView.Builder::removeJobs),
          new CatalogList<>(
              CatalogKeys.REVOCATIONS,
              CatalogView.REVOCATIONS_FIELD_NUMBER,
              RevocationRecord.parser(),
              CatalogView::getRevocationsList,
              CatalogView.Builder::clearRevocations,
              CatalogView.Builder::addRevocations,
              CatalogView.Builder::removeRevocations));

  public List<T> of(CatalogView view) {
    return getter.apply(view);
  }
}
