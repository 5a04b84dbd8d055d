package io.quorate.storage.control.admin.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.AuditHead;
import io.quorate.internal.v1.AuditPosition;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RecordEventsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateAuditRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditChain;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditLogTest {
  private static final int CLUSTER = Principal.SYSTEM_TENANT_ID;
  private static final int A = 2;
  private static final int B = 3;
  private static final Actor STAFF = actor("system", "root");
  private static final long DAY_MS = 86_400_000;

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();
  private long nowMs = MapCatalog.NOW_MS;

  @BeforeEach
  void thereAreTenants() {
    catalog.put(CatalogKeys.tenant("a"), TenantRecord.newBuilder().setTenantId(A).build());
    catalog.put(CatalogKeys.tenant("b"), TenantRecord.newBuilder().setTenantId(B).build());
  }

  private static Actor actor(String tenant, String subject) {
    return Actor.newBuilder()
        .setTenant(tenant)
        .setSubject(subject)
        .setAddress("10.0.0.7")
        .setRequestId("r1")
        .build();
  }

  private void record(Actor actor, String tenant, String target) {
    record(actor, tenant, "test", target);
  }

  private void record(Actor actor, String tenant, String action, String target) {
    AuditEvent event =
        AuditEvent.newBuilder()
            .setActor(actor)
            .setAction(action)
            .setTarget(target)
            .setTenant(tenant)
            .setResult("ok")
            .build();
    change(
        CatalogChange.newBuilder()
            .setRecordEvents(RecordEventsRequest.newBuilder().addEvents(event))
            .build());
  }

  private void change(CatalogChange change) {
    Administration.Decision decision = administration.decide(catalog, change, nowMs);
    assertThat(catalog.apply(decision.transaction())).isTrue();
    if (decision.refusal().isPresent()) {
      throw decision.refusal().get();
    }
  }

  @Test
  void aTargetIsPercentEncodedOnce() throws Exception {
    record(STAFF, "a", "api-key/x\033\n 9%é");
    record(STAFF, "a", "range/a%0A b…");
    record(STAFF, "a", "key/a\n");

    for (int tenantId : List.of(A, CLUSTER)) {
      assertThat(log(tenantId))
          .map(AuditRecord::getTarget)
          .containsExactly("api-key/x%1B%0A%209%25%C3%A9", "range/a%0A b…", "key/a%0A");
      assertWhole(tenantId);
    }
  }

  private AuditHead head(int tenantId) throws Exception {
    return AuditHead.parseFrom(catalog.get(CatalogKeys.auditHead(tenantId)).orElseThrow().value());
  }

  private List<AuditRecord> log(int tenantId) {
    return catalog.auditLines(tenantId).stream()
        .map(io.quorate.model.audit.AuditLine::read)
        .toList();
  }

  /** All links fit, from what was pruned to the end. */
  private void assertWhole(int tenantId) throws Exception {
    AuditHead head = head(tenantId);
    AuditChain chain = new AuditChain(List.of(head.getPruned(), head.getLast()));
    for (byte[] line : catalog.auditLines(tenantId)) {
      chain.accept(line);
    }
    chain.end();
  }

  @Test
  void aTenantsLogTellsNothingOfOthers() throws Exception {
    record(STAFF, "a", "1");
    record(actor("b", "bob"), "b", "2");
    record(STAFF, "", "3");
    record(actor("a", "ann"), "a", "4");

    assertThat(log(A)).extracting(AuditRecord::getTarget).containsExactly("1", "4");
    assertThat(log(A)).extracting(AuditRecord::getSequence).containsExactly(1L, 2L);
    assertThat(log(A))
        .extracting(line -> line.getActor().getAddress())
        .containsExactly("", "10.0.0.7");
    assertThat(log(CLUSTER)).extracting(AuditRecord::getTarget).containsExactly("1", "2", "3", "4");
    for (int tenantId : List.of(A, B, CLUSTER)) {
      assertWhole(tenantId);
    }
  }

  @Test
  void linesAboutKeysCannotPushAdministrativeLinesOut() throws Exception {
    for (int i = 0; i < AuditLog.KEYS_SHARE + 200; i++) {
      record(actor("a", "eve"), "a", "kv.revert", "flood");
    }
    record(actor("a", "joe"), "a", "kv.delete_range", "unseen");
    record(actor("b", "bob"), "b", "kv.delete_range", "of-another-tenant");
    record(actor("a", "ann"), "a", "by-the-owner");

    assertThat(log(A)).hasSize(AuditLog.KEYS_SHARE + 1);
    assertThat(log(A).get(AuditLog.KEYS_SHARE).getDetailsList())
        .containsExactly(
            KeyEvents.detail("left_out_before", 201), KeyEvents.detail("left_out_by", "eve, joe"));
    assertThat(log(CLUSTER))
        .extracting(AuditRecord::getTarget)
        .endsWith("of-another-tenant", "by-the-owner");

    nowMs += AuditLog.SHARE_MS;
    record(actor("a", "eve"), "a", "kv.revert", "an-hour-later");
    assertThat(log(A).get(AuditLog.KEYS_SHARE + 1).getDetailsList()).isEmpty();
    assertWhole(A);
    assertWhole(CLUSTER);
  }

  @Test
  void aShareIsRenewedAfterTheClockHasGoneBack() {
    nowMs += 24 * AuditLog.SHARE_MS;
    record(STAFF, "system", "kv.delete_prefix", "a-day-ahead");
    nowMs -= 24 * AuditLog.SHARE_MS;
    for (int i = 0; i < AuditLog.KEYS_SHARE; i++) {
      record(STAFF, "system", "kv.delete_prefix", "flood");
    }
    nowMs += AuditLog.SHARE_MS;
    record(STAFF, "system", "kv.delete_prefix", "an-hour-later");
    assertThat(log(CLUSTER)).extracting(AuditRecord::getTarget).endsWith("an-hour-later");
  }

  @Test
  void staffsLinesAboutKeysAreLimitedToo() {
    for (int i = 0; i < AuditLog.KEYS_SHARE + 5; i++) {
      record(STAFF, "system", "kv.delete_prefix", "flood");
    }
    assertThat(log(CLUSTER)).hasSize(AuditLog.KEYS_SHARE);
  }

  @Test
  void aTenantCannotPushOthersLinesOut() throws Exception {
    for (int i = 0; i < AuditLog.TENANT_SHARE + 7; i++) {
      record(actor("a", "ann"), "a", "flood");
    }
    assertThat(log(A)).hasSize(AuditLog.TENANT_SHARE + 7);
    assertThat(log(CLUSTER)).hasSize(AuditLog.TENANT_SHARE);

    record(STAFF, "a", "by-staff");
    AuditRecord next = log(CLUSTER).get(AuditLog.TENANT_SHARE);
    assertThat(next.getTarget()).isEqualTo("by-staff");
    assertThat(next.getDetailsList())
        .containsExactly(
            AuditRecord.Detail.newBuilder().setName("left_out_before").setValue("7").build());
    assertThat(log(A).get(AuditLog.TENANT_SHARE + 7).getDetailsList()).isEmpty();

    nowMs += AuditLog.SHARE_MS;
    record(actor("a", "ann"), "a", "an-hour-later");
    assertThat(log(CLUSTER)).extracting(AuditRecord::getTarget).endsWith("an-hour-later");
    assertWhole(A);
    assertWhole(CLUSTER);
  }

  @Test
  void strangersCannotFillALogEither() throws Exception {
    Actor stranger = Actor.newBuilder().setAddress("203.0.113.9").build();
    for (int i = 0; i < AuditLog.STRANGERS_SHARE + 5; i++) {
      record(stranger, "a", "user/ann");
    }
    record(actor("a", "ann"), "a", "at-last");
    for (int tenantId : List.of(A, CLUSTER)) {
      List<AuditRecord> log = log(tenantId);
      assertThat(log).hasSize(AuditLog.STRANGERS_SHARE + 1);
      assertThat(log.get(0).getActor()).isEqualTo(stranger);
      assertThat(log.get(AuditLog.STRANGERS_SHARE).getDetails(0).getValue()).isEqualTo("5");
      assertWhole(tenantId);
    }
  }

  @Test
  void whatIsTooOldOrTooMuchGoesInSmallSteps() throws Exception {
    for (int i = 0; i < 1_005; i++) {
      record(STAFF, "", "line-" + (i + 1));
    }
    assertThat(head(CLUSTER).getPruned()).isEqualTo(AuditPosition.getDefaultInstance());

    change(
        CatalogChange.newBuilder()
            .setActor(STAFF)
            .setUpdateAudit(UpdateAuditRequest.newBuilder().setMaxLines(1_000).setMaxAgeMs(DAY_MS))
            .build());
    assertThat(head(CLUSTER).getPruned().getSequence()).isEqualTo(AuditLog.PRUNED_AT_ONCE);
    record(STAFF, "", "next");
    assertThat(log(CLUSTER)).hasSize(1_000);
    assertWhole(CLUSTER);

    nowMs += DAY_MS + 1;
    record(STAFF, "", "much-later");
    assertThat(log(CLUSTER)).hasSize(1_001 - AuditLog.PRUNED_AT_ONCE);
    IntStream.range(0, 400).forEach(i -> record(STAFF, "", "much-later"));
    assertThat(log(CLUSTER)).hasSize(401);
    assertWhole(CLUSTER);
  }

  @Test
  void nobodyCanHaveTheLogForgottenAtOnce() {
    for (UpdateAuditRequest.Builder request :
        List.of(
            UpdateAuditRequest.newBuilder().setMaxAgeMs(DAY_MS - 1),
            UpdateAuditRequest.newBuilder().setMaxAgeMs(-1),
            UpdateAuditRequest.newBuilder().setMaxLines(999),
            UpdateAuditRequest.newBuilder().setMaxTenantLines(0))) {
      assertThatThrownBy(() -> change(CatalogChange.newBuilder().setUpdateAudit(request).build()))
          .isInstanceOf(QuorateException.class);
    }
    assertThat(log(CLUSTER))
        .extracting(AuditRecord::getAction, AuditRecord::getResult)
        .containsOnly(org.assertj.core.groups.Tuple.tuple("audit.update", "invalid_argument"));
  }

  @Test
  void timeNeverRunsBackwards() {
    record(STAFF, "", "1");
    nowMs -= 5_000; // another leader
    record(STAFF, "", "2");

    assertThat(log(CLUSTER)).extracting(AuditRecord::getTimeMs).containsOnly(MapCatalog.NOW_MS);
  }

  @Test
  void timesAndPruningContinueAfterAClockWasAhead() throws Exception {
    nowMs += 9_000 * DAY_MS;
    record(STAFF, "", "ahead");
    nowMs -= 9_000 * DAY_MS;
    record(STAFF, "", "corrected");
    assertThat(log(CLUSTER).get(1).getTimeMs()).isEqualTo(nowMs);
    assertThat(head(CLUSTER).getTimeResetsList()).containsExactly(2L);

    nowMs += 4_000 * DAY_MS;
    record(STAFF, "", "late");
    assertThat(log(CLUSTER)).extracting(AuditRecord::getTarget).containsExactly("late");
    assertWhole(CLUSTER);
  }
}
