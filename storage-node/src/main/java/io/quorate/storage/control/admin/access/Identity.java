package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;
import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Access to one tenant's users within a transaction.
 *
 * @param expectedId the tenant's id; 0: any tenant with this name
 */
record Identity(String tenant, int expectedId, CatalogTransaction catalog) {

  Identity(TenantRecord tenant, CatalogTransaction catalog) {
    this(tenant.getName(), tenant.getTenantId(), catalog);
  }

  /** Changes the users of a tenant even if it is deleted, since staff can undelete it. */
  static void change(TenantRecord tenant, CatalogTransaction catalog, Consumer<Identity> change) {
    TenantRecord open = catalog.update(tenant, tenant.toBuilder().clearRemoveAtMs().build());
    change.accept(new Identity(tenant, catalog));
    var _ = catalog.update(open, tenant);
  }

  /** Names the change in its audit line. Call before anything can reject the change. */
  void auditAs(String action, String target) {
    catalog.describe(action, target).setTenant(tenant);
  }

  int tenantId() {
    return catalog
        .findTenant(tenant)
        .filter(known -> expectedId == 0 || known.getTenantId() == expectedId)
        // Nobody signs in to a deleted tenant until it is undeleted.
        .filter(present -> present.getRemoveAtMs() == 0)
        .orElseThrow(() -> notFound("there is no such tenant"))
        .getTenantId();
  }

  Optional<UserRecord> findUser(String username) {
    return catalog.get(CatalogKeys.user(tenantId(), username), UserRecord.parser());
  }

  /**
   * A local user. The record of an issuer's user is only a block, which no other change may use.
   */
  UserRecord user(String username) {
    UserRecord user =
        catalog.require(CatalogKeys.user(tenantId(), username), UserRecord.parser(), "user");
    if (ExternalAccess.isUser(username)) {
      throw conflict(
          "%s is a disabled user of an issuer, who can only be enabled: `quorate user enable %1$s`"
              .formatted(username));
    }
    return user;
  }

  void put(UserRecord user) {
    catalog.put(CatalogKeys.user(user.getTenantId(), user.getUsername()), user);
  }

  long nowMs() {
    return catalog.nowMs();
  }

  /** The uniform error for all authentication failures, as the gateway returns it. */
  static QuorateException unauthenticated() {
    return ErrorCode.UNAUTHENTICATED.error("the session has ended; sign in again");
  }
}
