package io.quorate.model.catalog;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Parser;
import io.quorate.internal.v1.AdmittedMachine;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RemovedMachine;
import io.quorate.internal.v1.RemovedTenant;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.internal.v1.TenantRecord;
import java.util.List;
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
              CatalogView.Builder::addNodes,
              CatalogView.Builder::removeNodes),
          new CatalogList<>(
              CatalogKeys.GROUPS,
              CatalogView.GROUPS_FIELD_NUMBER,
              GroupRecord.parser(),
              CatalogView.Builder::addGroups,
              CatalogView.Builder::removeGroups),
          new CatalogList<>(
              CatalogKeys.TENANTS,
              CatalogView.TENANTS_FIELD_NUMBER,
              TenantRecord.parser(),
              CatalogView.Builder::addTenants,
              CatalogView.Builder::removeTenants),
          new CatalogList<>(
              CatalogKeys.ROUTES,
              CatalogView.ROUTES_FIELD_NUMBER,
              ShardRangeRecord.parser(),
              CatalogView.Builder::addRoutes,
              CatalogView.Builder::removeRoutes),
          new CatalogList<>(
              CatalogKeys.ROLES,
              CatalogView.ROLES_FIELD_NUMBER,
              RoleRecord.parser(),
              CatalogView.Builder::addRoles,
              CatalogView.Builder::removeRoles),
          new CatalogList<>(
              CatalogKeys.REMOVED_TENANTS,
              CatalogView.REMOVED_TENANTS_FIELD_NUMBER,
              RemovedTenant.parser(),
              CatalogView.Builder::addRemovedTenants,
              CatalogView.Builder::removeRemovedTenants),
          new CatalogList<>(
              CatalogKeys.SIGNING_KEYS,
              CatalogView.SIGNING_KEYS_FIELD_NUMBER,
              SigningKeyRecord.parser(),
              CatalogView.Builder::addSigningKeys,
              CatalogView.Builder::removeSigningKeys),
          new CatalogList<>(
              CatalogKeys.ISSUERS,
              CatalogView.ISSUERS_FIELD_NUMBER,
              IssuerRecord.parser(),
              CatalogView.Builder::addIssuers,
              CatalogView.Builder::removeIssuers),
          new CatalogList<>(
              CatalogKeys.RUNNING_JOBS,
              CatalogView.JOBS_FIELD_NUMBER,
              JobRecord.parser(),
              CatalogView.Builder::addJobs,
              CatalogView.Builder::removeJobs),
          new CatalogList<>(
              CatalogKeys.REVOCATIONS,
              CatalogView.REVOCATIONS_FIELD_NUMBER,
              RevocationRecord.parser(),
              CatalogView.Builder::addRevocations,
              CatalogView.Builder::removeRevocations),
          new CatalogList<>(
              CatalogKeys.ADMITTED_MACHINES,
              CatalogView.ADMITTED_MACHINES_FIELD_NUMBER,
              AdmittedMachine.parser(),
              CatalogView.Builder::addAdmittedMachines,
              CatalogView.Builder::removeAdmittedMachines),
          new CatalogList<>(
              CatalogKeys.REMOVED_MACHINES,
              CatalogView.REMOVED_MACHINES_FIELD_NUMBER,
              RemovedMachine.parser(),
              CatalogView.Builder::addRemovedMachines,
              CatalogView.Builder::removeRemovedMachines));

  @SuppressWarnings("unchecked") // The field's records are of the parser's type.
  public List<T> of(CatalogView view) {
    return (List<T>) view.getField(descriptor());
  }

  FieldDescriptor descriptor() {
    return CatalogView.getDescriptor().findFieldByNumber(field);
  }
}
