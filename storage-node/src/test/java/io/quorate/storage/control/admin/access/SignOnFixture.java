package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.DeleteIssuerRequest;
import io.quorate.internal.v1.DeleteUserRequest;
import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.DataRights;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.Principal;
import io.quorate.model.access.Revocations;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * A cluster with the issuer {@code corp}, whose group {@code shop} owns the tenant {@code shop} and
 * whose group {@code search} writes to {@code search}. Both have the local owner {@code boss}.
 */
final class SignOnFixture {
  static final IssuerRecord CORP =
      IssuerRecord.newBuilder()
          .setName("corp")
          .setUrl("https://login.example.com")
          .setAudience("quorate")
          .setUsernameClaim("sub")
          .setSingleSignOn(true)
          .addGrants(grant("shop", "owner"))
          .addGrants(grant("search", "writer"))
          .build();

  final MapCatalog catalog = new MapCatalog();
  long nowMs = MapCatalog.NOW_MS;

  private final Administration rules = new Administration(600_000, MasterKeySource.NONE, 2);
  private int ids;

  /** What the provider calls the users who sign on from now on. */
  String displayName = "";

  SignOnFixture() {
    catalog.put(
        CatalogKeys.CLUSTER,
        ClusterRecord.newBuilder().setFormatLevel(FormatLevel.ACCESS_CONTROL.number()).build());
    catalog.put(CatalogKeys.group("g1"), GroupRecord.newBuilder().setGroupId("g1").build());
    catalog.put(
        CatalogKeys.tenant("system"),
        TenantRecord.newBuilder().setTenantId(1).setName("system").build());
    for (String tenant : List.of("shop", "search")) {
      CatalogChange.Builder create = CatalogChange.newBuilder();
      create
          .getCreateTenantBuilder()
          .setName(tenant)
          .getOwnerBuilder()
          .setUsername("boss")
          .setPasswordHash("boss");
      staff(create);
    }
    put(CORP);
  }

  static IssuerRecord.Grant grant(String tenant, String role) {
    return IssuerRecord.Grant.newBuilder()
        .setClaim("groups")
        .setValue(tenant)
        .setTenant(tenant)
        .addRoles(role)
        .build();
  }

  CatalogChanged staff(CatalogChange.Builder change) {
    return by("system", "admin", change);
  }

  CatalogChanged by(String tenant, String user, CatalogChange.Builder change) {
    change.getActorBuilder().setTenant(tenant).setSubject(user);
    return catalog.change(rules, change.build(), nowMs);
  }

  CatalogChanged in(String tenant, String user, IdentityChange.Builder change) {
    return by(tenant, user, CatalogChange.newBuilder().setIdentity(change.setTenant(tenant)));
  }

  IssuerRecord put(IssuerRecord issuer) {
    return staff(CatalogChange.newBuilder().setPutIssuer(issuer)).getIssuer();
  }

  void deleteIssuer() {
    staff(
        CatalogChange.newBuilder()
            .setDeleteIssuer(DeleteIssuerRequest.newBuilder().setName("corp")));
  }

  TenantRecord tenant(String name) {
    return new CatalogTransaction(catalog, nowMs).tenant(name);
  }

  private String tenantOf(SessionRecord session) {
    return new CatalogTransaction(catalog, nowMs)
        .findTenant(session.getTenantId())
        .orElseThrow()
        .getName();
  }

  SessionRecord signOn(String tenant, String user, String... groups) {
    IdentityChange.Builder start = IdentityFixture.start(user, "", "s" + ++ids);
    ExternalSession.Builder external =
        start
            .getStartSessionBuilder()
            .getExternalBuilder()
            .setIssuer("corp")
            .setDisplayName(displayName)
            .setUrl(CORP.getUrl())
            .setAudience(CORP.getAudience());
    for (String group : groups) {
      external.addClaimsBuilder().setName("groups").setValue(group);
    }
    return in(tenant, user, start).getSession();
  }

  SessionRecord logIn(String tenant, String user, String hash) {
    return in(tenant, user, IdentityFixture.start(user, hash, "s" + ++ids)).getSession();
  }

  SessionRecord renew(SessionRecord session) {
    return in(tenantOf(session), session.getUsername(), IdentityFixture.renewal(session))
        .getSession();
  }

  SessionRecord switchTo(String tenant, SessionRecord session) {
    IdentityChange.Builder change = IdentityChange.newBuilder();
    change
        .getSwitchSessionBuilder()
        .setUsername(session.getUsername())
        .setSessionId(session.getSessionId())
        .setGeneration(session.getGeneration())
        .setTenant(tenant)
        .setNewSessionId("s" + ++ids);
    return in(tenantOf(session), session.getUsername(), change).getSession();
  }

  void setDisabled(String tenant, String user, boolean disabled) {
    IdentityChange.Builder change = IdentityChange.newBuilder();
    change.getUpdateUserBuilder().setUsername(user).setDisabled(disabled);
    in(tenant, "boss", change);
  }

  static IdentityChange.Builder creation(String user, String role) {
    IdentityChange.Builder change = IdentityChange.newBuilder();
    change.getCreateUserBuilder().setUsername(user).setPasswordHash(user).addRoles(role);
    return change;
  }

  static IdentityChange.Builder deletion(String user) {
    return IdentityChange.newBuilder()
        .setDeleteUser(DeleteUserRequest.newBuilder().setUsername(user));
  }

  /** Begins to restore a copy of {@code shop}, and returns its name. */
  String restore(String user) {
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change
        .getRestoreBackupBuilder()
        .setBackupId("b")
        .setSource("shop")
        .setByOwner(true)
        .getTenantBuilder()
        .setShards(16);
    return by("shop", user, change).getJob().getBackup().getTenant().getName();
  }

  /** A token that a gateway with the current view exchanges, for which no session is stored. */
  SessionRecord exchanged(String tenant, String user, String role) {
    int generation = new CatalogTransaction(catalog, nowMs).cluster().getAccessGeneration();
    int tenantId = tenant(tenant).getTenantId();
    List<IssuerRecord.Grant> grants =
        List.of(grant(tenant, role).toBuilder().setTenantId(tenantId).build());
    return SessionRecord.newBuilder()
        .setSessionId("s" + ++ids)
        .setBasis(ExternalAccess.basis(user, tenantId, grants, generation))
        .build();
  }

  /** Whether gateways and nodes accept the session's access token. */
  boolean accepts(SessionRecord session) {
    List<RevocationRecord> records =
        new CatalogTransaction(catalog, nowMs)
            .list(CatalogKeys.REVOCATIONS, 1_000, RevocationRecord.parser());
    return !new Revocations(records)
        .revokes(
            new Principal(
                "u",
                2,
                "t",
                Set.of(),
                Set.of(),
                DataRights.NONE,
                1,
                "k",
                session.getSessionId(),
                session.getGeneration(),
                session.getBasis()));
  }

  /** The details of the last audit line. */
  List<String> details() {
    List<AuditRecord> log = catalog.audit();
    return log.get(log.size() - 1).getDetailsList().stream()
        .map(detail -> detail.getName() + "=" + detail.getValue())
        .toList();
  }

  static void rejects(ErrorCode code, ThrowingCallable change) {
    assertThatThrownBy(change)
        .isInstanceOfSatisfying(
            QuorateException.class, e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code));
  }
}
