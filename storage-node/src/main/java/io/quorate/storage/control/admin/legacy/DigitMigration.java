package io.quorate.storage.control.admin.legacy;

import io.quorate.model.audit.AuditLine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogReader;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import java.util.List;
import java.util.Optional;

/**
 * Migration of catalog records whose names have digits that are not ASCII. Earlier versions wrote
 * numbers in the digits of the process's locale, so that a record of one session was not found in
 * the next.
 *
 * <p>Where both names exist, the later record wins; lines of a duplicate audit log are appended to
 * the original. Each step is planned from the current state. Pure.
 */
public final class DigitMigration {
  public static final int STEP = 500;

  private final CatalogReader reader;
  private final CatalogTransaction catalog;
  private int left = STEP;

  private DigitMigration(CatalogReader reader, long nowMs) {
    this.reader = reader;
    this.catalog = new CatalogTransaction(reader, nowMs);
  }

  /** Plans the next step; empty when all names are migrated. */
  public static Optional<CatalogUpdate> plan(CatalogReader reader, long nowMs) {
    DigitMigration migration = new DigitMigration(reader, nowMs);
    for (String prefix : CatalogKeys.NUMBERED) {
      // The digits of all other scripts come after ASCII.
      for (CatalogRecord record : reader.list(prefix, prefix + "\u007f", migration.left)) {
        migration.migrate(record, prefix);
      }
    }
    return migration.left == STEP ? Optional.empty() : Optional.of(migration.catalog.toCommand());
  }

  private void migrate(CatalogRecord record, String prefix) {
    if (left == 0 || catalog.getBytes(record.key()).isEmpty()) {
      return; // left for the next step, or already moved with its audit log
    }
    String tenant = record.key().substring(prefix.length()).split("/", 2)[0];
    boolean isHead = prefix.equals(CatalogKeys.AUDIT_HEADS);
    if (isHead && reader.get(ascii(record.key())).isPresent()) {
      append(record, tenant);
    } else if (!prefix.equals(CatalogKeys.AUDIT_LINES)
        || catalog.getBytes(CatalogKeys.AUDIT_HEADS + tenant).isEmpty()) {
      rename(record);
    }
  }

  private void rename(CatalogRecord record) {
    String name = ascii(record.key());
    long present = reader.get(name).map(CatalogRecord::modRevision).orElse(0L);
    if (present < record.modRevision()) {
      catalog.putBytes(name, record.value());
    }
    catalog.delete(record.key());
    left--;
  }

  /** Appends the lines of a duplicate audit log to the one with the ASCII name. */
  private void append(CatalogRecord head, String tenant) {
    String prefix = CatalogKeys.AUDIT_LINES + tenant + "/";
    List<CatalogRecord> lines = reader.list(prefix, "", left);
    for (CatalogRecord line : lines) {
      AuditLog.append(catalog, Integer.parseInt(tenant), AuditLine.read(line.value()));
      catalog.delete(line.key());
    }
    left -= lines.size();
    if (left > 0) {
      catalog.delete(head.key());
      left--;
    }
  }

  private static String ascii(String name) {
    StringBuilder ascii = new StringBuilder();
    name.codePoints()
        .forEach(
            c -> ascii.appendCodePoint(Character.isDigit(c) ? '0' + Character.digit(c, 10) : c));
    return ascii.toString();
  }
}
