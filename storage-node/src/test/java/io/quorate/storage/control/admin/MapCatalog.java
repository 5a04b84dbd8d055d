package io.quorate.storage.control.admin;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.control.admin.Administration.Decision;
import io.quorate.storage.control.admin.transaction.CatalogReader;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import io.quorate.storage.data.command.Command.Guard;
import io.quorate.storage.data.command.Command.Mutation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A catalog in memory, which applies transactions as group {@code meta} does. */
public final class MapCatalog implements CatalogReader {
  public static final long NOW_MS = 1_700_000_000_000L;

  private final TreeMap<String, CatalogRecord> records = new TreeMap<>();
  private long revision;
  public long listedRecords;

  @Override
  public Optional<CatalogRecord> get(String name) {
    return Optional.ofNullable(records.get(name));
  }

  @Override
  public List<CatalogRecord> list(String prefix, String after, int limit) {
    List<CatalogRecord> page =
        records.tailMap(prefix, true).values().stream()
            .takeWhile(record -> record.key().startsWith(prefix))
            .filter(record -> record.key().compareTo(after) > 0)
            .limit(limit)
            .toList();
    listedRecords += page.size();
    return page;
  }

  public void put(String name, com.google.protobuf.MessageLite record) {
    records.put(name, new CatalogRecord(name, record.toByteArray(), ++revision));
  }

  void rename(String name, String other) {
    CatalogRecord record = records.remove(name);
    records.put(other, new CatalogRecord(other, record.value(), record.modRevision()));
  }

  /** Whether all guards held and the changes were made. */
  public boolean apply(CatalogUpdate update) {
    for (Guard guard : update.guards()) {
      long present = get(text(guard.key())).map(CatalogRecord::modRevision).orElse(0L);
      if (present != guard.modRevision()) {
        return false;
      }
    }
    revision++;
    for (Mutation mutation : update.mutations()) {
      String name = text(mutation.key());
      if (mutation.delete()) {
        records.remove(name);
      } else {
        records.put(name, new CatalogRecord(name, mutation.value(), revision));
      }
    }
    return true;
  }

  /** Decides a change and makes it; throws what refuses it. */
  public CatalogChanged change(Administration administration, CatalogChange change) {
    return change(administration, change, NOW_MS);
  }

  public CatalogChanged change(Administration administration, CatalogChange change, long nowMs) {
    Decision decision = administration.decide(this, change, nowMs);
    if (!apply(decision.transaction())) {
      throw new AssertionError("guards on what was just read did not hold");
    }
    decision
        .refusal()
        .ifPresent(refusal -> {
          throw refusal;
        });
    return decision.answer();
  }

  /** The cluster's audit log, oldest first. */
  public List<AuditRecord> audit() {
    return auditLines(Principal.SYSTEM_TENANT_ID).stream().map(AuditLine::read).toList();
  }

  /** A tenant's audit log as it is stored, oldest first. */
  public List<byte[]> auditLines(int tenantId) {
    return list(CatalogKeys.auditLines(tenantId), "", Integer.MAX_VALUE).stream()
        .map(CatalogRecord::value)
        .toList();
  }

  private static String text(byte[] name) {
    return new String(name, StandardCharsets.UTF_8);
  }
}
