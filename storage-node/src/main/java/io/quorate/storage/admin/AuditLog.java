package io.quorate.storage.admin;

import io.quorate.internal.v1.AuditHead;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.AuditSettings;
import io.quorate.internal.v1.AuditShare;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.audit.AuditLine;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.catalog.CatalogKeys;
import java.util.Optional;

/**
 * Appends to audit logs and prunes them. Each line is written in the transaction of the change that
 * it records, and holds the digest of the previous line. Pure.
 *
 * <p>Each tenant has a log of its own, which its owner can read and verify whole: sequence numbers,
 * digests and pages reveal nothing of others. The cluster's log, that of the tenant {@code system},
 * has a copy of every line. So that nobody can push others' lines out, two rate limits per {@link
 * #SHARE_MS} apply: in each log to unauthenticated callers, and in the cluster's log to each
 * tenant's own users. A log counts the lines that it drops.
 */
final class AuditLog {
  /** The action of what nobody does on purpose, such as renewing a token: it leaves no line. */
  static final String NO_LINE = "-";

  static final int TENANT_SHARE = 100;
  static final int STRANGERS_SHARE = 60;
  static final long SHARE_MS = 3_600_000;

  /** More than one, so that a log that is too long gets shorter; few, since somebody waits. */
  static final int PRUNED_AT_ONCE = 4;

  private final CatalogTransaction catalog;
  private final int tenantId;
  private final AuditHead.Builder head;

  private AuditLog(CatalogTransaction catalog, int tenantId) {
    this.catalog = catalog;
    this.tenantId = tenantId;
    this.head =
        catalog
            .get(CatalogKeys.auditHead(tenantId), AuditHead.parser())
            .orElse(AuditHead.getDefaultInstance())
            .toBuilder();
  }

  /** Adds a record, all but its place in the chain given. */
  static void append(CatalogTransaction catalog, AuditRecord.Builder entry) {
    if (entry.getAction().equals(NO_LINE)) {
      return;
    }
    AuditSettings settings = AuditRetention.present(catalog);
    String by = entry.getActor().getTenant();
    AuditLog cluster = new AuditLog(catalog, Principal.SYSTEM_TENANT_ID);
    boolean copied = !by.isEmpty() || cluster.hasRoomForStrangers(entry.getTimeMs());
    Optional<Integer> tenantId = tenantOf(catalog, entry);
    if (tenantId.isPresent()) {
      AuditLog own = new AuditLog(catalog, tenantId.get());
      if (by.equals(entry.getTenant())) {
        copied = own.isWithinItsShare(entry.getTimeMs());
      }
      own.add(entry, !by.isEmpty() || own.hasRoomForStrangers(entry.getTimeMs()));
      own.end(settings.getMaxAgeMs(), settings.getMaxTenantLines());
    }
    cluster.add(entry, copied);
    // In any case: two changes that were decided on the same state must not both succeed.
    cluster.end(settings.getMaxAgeMs(), settings.getMaxLines());
  }

  /** Adds a line of another log, with a new place in the chain. */
  static void append(CatalogTransaction catalog, int tenantId, AuditRecord line) {
    AuditLog log = new AuditLog(catalog, tenantId);
    log.add(line.toBuilder(), true);
    catalog.put(CatalogKeys.auditHead(tenantId), log.head.build());
  }

  /** Empty for what concerns the cluster, or a tenant that there isn't. */
  private static Optional<Integer> tenantOf(CatalogTransaction catalog, AuditRecord.Builder entry) {
    String name = entry.getTenant();
    return name.isEmpty() || name.equals(Principal.SYSTEM_TENANT)
        ? Optional.empty()
        : catalog.findTenant(name).map(TenantRecord::getTenantId);
  }

  private boolean isWithinItsShare(long nowMs) {
    AuditShare share = used(head.getOwnShare(), nowMs);
    head.setOwnShare(share);
    return share.getLines() <= TENANT_SHARE;
  }

  private boolean hasRoomForStrangers(long nowMs) {
    AuditShare share = used(head.getStrangersShare(), nowMs);
    head.setStrangersShare(share);
    return share.getLines() <= STRANGERS_SHARE;
  }

  private static AuditShare used(AuditShare share, long nowMs) {
    return nowMs - share.getBegunMs() >= SHARE_MS
        ? AuditShare.newBuilder().setBegunMs(nowMs).setLines(1).build()
        : share.toBuilder().setLines(share.getLines() + 1).build();
  }

  private void add(AuditRecord.Builder entry, boolean isWanted) {
    if (!isWanted) {
      head.setLeftOut(head.getLeftOut() + 1);
      return;
    }
    AuditRecord.Builder line = entry.clone();
    if (head.getLeftOut() > 0) {
      line.addDetailsBuilder()
          .setName("left_out_before")
          .setValue(Long.toString(head.getLeftOut()));
      head.clearLeftOut();
    }
    String by = entry.getActor().getTenant();
    if (tenantId != Principal.SYSTEM_TENANT_ID && !by.isEmpty() && !by.equals(entry.getTenant())) {
      line.getActorBuilder().clearAddress(); // from where staff works is not for a tenant to know
    }
    // Leaders' clocks differ; who looks for a time relies on the order.
    long timeMs = Math.max(entry.getTimeMs(), head.getLastTimeMs());
    long sequence = head.getLast().getSequence() + 1;
    line.setSequence(sequence).setPrevious(head.getLast().getDigest()).setTimeMs(timeMs);
    byte[] text = AuditLine.write(line.build());
    catalog.putBytes(CatalogKeys.auditLine(tenantId, sequence), text);
    head.setLast(AuditLine.position(sequence, AuditLine.digest(text))).setLastTimeMs(timeMs);
  }

  /** Takes away what is too old or too much, a few lines at a time, and writes where it ends. */
  private void end(long maxAgeMs, long maxLines) {
    int left = PRUNED_AT_ONCE;
    while (left > 0 && pruneOne(maxAgeMs, maxLines)) {
      left--;
    }
    catalog.put(CatalogKeys.auditHead(tenantId), head.build());
  }

  private boolean pruneOne(long maxAgeMs, long maxLines) {
    long oldest = head.getPruned().getSequence() + 1;
    if (oldest >= head.getLast().getSequence()) {
      return false; // the last line stays in any case
    }
    String name = CatalogKeys.auditLine(tenantId, oldest);
    byte[] line =
        catalog
            .getBytes(name)
            .orElseThrow(() -> new IllegalStateException("the audit log lacks " + name));
    boolean tooMany = head.getLast().getSequence() - oldest >= maxLines;
    if (!tooMany && AuditLine.read(line).getTimeMs() >= head.getLastTimeMs() - maxAgeMs) {
      return false;
    }
    catalog.delete(name);
    head.setPruned(AuditLine.position(oldest, AuditLine.digest(line)));
    return true;
  }
}
