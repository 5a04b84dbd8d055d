package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CreateUserRequest;
import io.quorate.internal.v1.EndSessionsRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.RenewSessionRequest;
import io.quorate.internal.v1.RevocationRecord;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.internal.v1.StartSessionRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.DataRights;
import io.quorate.model.access.Principal;
import io.quorate.model.access.Revocations;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.Set;

/** A tenant whose users come and go while a test moves the clock. */
public final class IdentityFixture {
  public static final String TENANT = "acme";
  public static final int TENANT_ID = 7;

  public final MapCatalog catalog = new MapCatalog();
  long nowMs = MapCatalog.NOW_MS;
  String address = "10.0.0.1";
  String actor = "boss";

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private int sessions;

  public IdentityFixture() {
    catalog.put(
        CatalogKeys.tenant(TENANT),
        TenantRecord.newBuilder().setTenantId(TENANT_ID).setName(TENANT).setShards(16).build());
  }

  CatalogChanged change(IdentityChange.Builder change) {
    Actor by = Actor.newBuilder().setTenant(TENANT).setSubject(actor).setAddress(address).build();
    return catalog.change(
        administration,
        CatalogChange.newBuilder().setActor(by).setIdentity(change.setTenant(TENANT)).build(),
        nowMs);
  }

  void refused(ErrorCode code, IdentityChange.Builder change) {
    assertThatThrownBy(() -> change(change))
        .isInstanceOfSatisfying(
            QuorateException.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
  }

  /** With a password whose hash is the user's name. */
  UserRecord user(String name, String... roles) {
    return change(
            IdentityChange.newBuilder()
                .setCreateUser(
                    CreateUserRequest.newBuilder()
                        .setUsername(name)
                        .setPasswordHash(name)
                        .addAllRoles(List.of(roles))))
        .getUser();
  }

  static IdentityChange.Builder start(String name, String hash, String sessionId) {
    return IdentityChange.newBuilder()
        .setStartSession(
            StartSessionRequest.newBuilder()
                .setUsername(name)
                .setVerifiedHash(hash)
                .setSessionId(sessionId));
  }

  SessionRecord signIn(String name) {
    return change(start(name, name, "s" + ++sessions)).getSession();
  }

  static IdentityChange.Builder renewal(SessionRecord session) {
    return IdentityChange.newBuilder()
        .setRenewSession(
            RenewSessionRequest.newBuilder()
                .setUsername(session.getUsername())
                .setSessionId(session.getSessionId())
                .setGeneration(session.getGeneration()));
  }

  static IdentityChange.Builder end(String name, String sessionId) {
    return IdentityChange.newBuilder()
        .setEndSessions(EndSessionsRequest.newBuilder().setUsername(name).setSessionId(sessionId));
  }

  /** Whether gateways and nodes would let an access token of it through. */
  boolean isGood(String sessionId, int generation) {
    List<RevocationRecord> records =
        new CatalogTransaction(catalog, nowMs)
            .list(CatalogKeys.REVOCATIONS, 1_000, RevocationRecord.parser());
    return !new Revocations(records)
        .revokes(
            new Principal(
                "u",
                TENANT_ID,
                TENANT,
                Set.of(),
                Set.of(),
                DataRights.NONE,
                1,
                "k",
                sessionId,
                generation,
                TokenBasis.getDefaultInstance()));
  }

  boolean isGood(SessionRecord session) {
    return isGood(session.getSessionId(), session.getGeneration());
  }

  /** The last line of the audit log: action, target and result. */
  String lastLine() {
    List<AuditRecord> log = catalog.audit();
    AuditRecord last = log.get(log.size() - 1);
    return last.getAction() + " " + last.getTarget() + " " + last.getResult();
  }
}
