package io.quorate.storage.control.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.AuditHead;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RecordEventsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditChain;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.control.admin.legacy.DigitMigration;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DigitMigrationTest {
  private static final int CLUSTER = Principal.SYSTEM_TENANT_ID;
  private static final int TENANT = 2;

  private final Administration administration =
      new Administration(600_000, MasterKeySource.NONE, 1);
  private final MapCatalog catalog = new MapCatalog();

  /** What an earlier version in an Arabic session stored is found by today's names. */
  @Test
  void recordsAreFoundByTheirRightNames() throws Exception {
    MapCatalog expected = new MapCatalog();
    for (MapCatalog each : List.of(expected, catalog)) {
      each.put(CatalogKeys.tenant("a"), TenantRecord.newBuilder().setTenantId(TENANT).build());
      each.put(CatalogKeys.user(TENANT, "ada1"), user("ada1"));
      each.put(CatalogKeys.session(TENANT, "ada1", "s7"), user("ada1"));
      each.put(CatalogKeys.route(TENANT, 13), user("a route"));
      each.put(CatalogKeys.removedTenant(3), user("a removed tenant"));
      record(each, DigitMigration.STEP + 20);
    }
    writeInArabicDigits();
    assertThat(catalog.get(CatalogKeys.user(TENANT, "ada1"))).isEmpty();

    migrate();

    assertThat(content(catalog)).isEqualTo(content(expected));
    assertWhole(CLUSTER);
  }

  @Test
  void anAuditLogThatWasBegunTwiceBecomesOne() throws Exception {
    catalog.put(CatalogKeys.tenant("a"), TenantRecord.newBuilder().setTenantId(TENANT).build());
    record(catalog, 3);
    writeInArabicDigits();
    record(catalog, 5);

    migrate();

    for (int tenantId : List.of(CLUSTER, TENANT)) {
      assertThat(catalog.auditLines(tenantId))
          .extracting(line -> AuditLine.read(line).getTarget())
          .containsExactly("0", "1", "2", "3", "4", "0", "1", "2");
      assertWhole(tenantId);
    }
  }

  @Test
  void ofTwoRecordsTheLaterOneWins() {
    catalog.put(CatalogKeys.user(TENANT, "early"), user("in Arabic digits"));
    writeInArabicDigits();
    catalog.put(CatalogKeys.user(TENANT, "early"), user("in ASCII"));

    migrate();

    assertThat(catalog.get(CatalogKeys.user(TENANT, "early")).orElseThrow().value())
        .isEqualTo(user("in ASCII").toByteArray());
  }

  private void migrate() {
    Optional<CatalogUpdate> step = DigitMigration.plan(catalog, MapCatalog.NOW_MS);
    assertThat(step).isPresent();
    for (int steps = 0; step.isPresent(); steps++) {
      assertThat(steps).isLessThan(10);
      assertThat(catalog.apply(step.get())).isTrue();
      step = DigitMigration.plan(catalog, MapCatalog.NOW_MS);
    }
    assertThat(catalog.list("", "", Integer.MAX_VALUE))
        .allMatch(record -> StandardCharsets.US_ASCII.newEncoder().canEncode(record.key()));
  }

  /** Renames all records as {@code String.format("%010d")} named them in an Arabic locale. */
  private void writeInArabicDigits() {
    for (CatalogRecord record : catalog.list("", "", Integer.MAX_VALUE)) {
      for (String prefix : CatalogKeys.NUMBERED) {
        if (record.key().startsWith(prefix)) {
          boolean isAllNumbers =
              List.of(CatalogKeys.ROUTES, CatalogKeys.AUDIT_LINES).contains(prefix);
          int end = isAllNumbers ? record.key().length() : prefix.length() + 10;
          String numbers = record.key().substring(prefix.length(), end);
          String arabic =
              numbers
                  .codePoints()
                  .map(c -> c == '/' ? c : c - '0' + '\u0660')
                  .collect(
                      StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                  .toString();
          catalog.rename(record.key(), prefix + arabic + record.key().substring(end));
        }
      }
    }
  }

  private void record(MapCatalog into, int count) {
    for (int i = 0; i < count; i++) {
      AuditEvent event =
          AuditEvent.newBuilder()
              .setActor(Actor.newBuilder().setTenant("system").setSubject("root"))
              .setAction("test")
              .setTarget(Integer.toString(i))
              .setTenant("a")
              .setResult("ok")
              .build();
      into.change(
          administration,
          CatalogChange.newBuilder()
              .setRecordEvents(RecordEventsRequest.newBuilder().addEvents(event))
              .build());
    }
  }

  private void assertWhole(int tenantId) throws Exception {
    AuditHead head =
        AuditHead.parseFrom(catalog.get(CatalogKeys.auditHead(tenantId)).orElseThrow().value());
    AuditChain chain = new AuditChain(List.of(head.getPruned(), head.getLast()));
    for (byte[] line : catalog.auditLines(tenantId)) {
      chain.accept(line);
    }
    chain.end();
    assertThat(chain.last()).isEqualTo(head.getLast());
  }

  private static Map<String, String> content(MapCatalog catalog) {
    return catalog.list("", "", Integer.MAX_VALUE).stream()
        .collect(
            Collectors.toMap(
                CatalogRecord::key, record -> HexFormat.of().formatHex(record.value())));
  }

  private static UserRecord user(String name) {
    return UserRecord.newBuilder().setTenantId(TENANT).setUsername(name).build();
  }
}
