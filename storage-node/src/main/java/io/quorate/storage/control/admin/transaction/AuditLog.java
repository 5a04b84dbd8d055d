package io.quorate.storage.control.admin.transaction;

import io.quorate.internal.v1.AuditHead;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.AuditSettings;
import io.quorate.internal.v1.AuditShare;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.AuditLine;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.runtime.clock.ClusterTime;
import java.util.List;
import java.util.Optional;

/**
 * Appends to audit logs and prunes them. Each line is written in the transaction of the change that
 * it records, and holds the digest of the previous line. Pure.
 *
 * <p>Each tenant has a log of its own, which its owner can read and verify whole: sequence numbers,
 * digests and pages reveal nothing of others. The cluster's log, that of the tenant {@code system},
 * has a copy of every line. So that nobody can push others' lines out, three rate limits per {@link
 * #SHARE_MS} apply: in each log to unauthenticated callers, in the cluster's log to each tenant's
 * own users, and to each tenant's lines about keys, which any writer can cause. A log counts the
 * lines that it drops.
 */
public final class AuditLog {
  /** The action of routine changes, such as a token renewal, which are not audited. */
  public static final String NO_LINE = "-";

  static final int TENANT_SHARE = 100;
  static final int STRANGERS_SHARE = 60;
  static final int KEYS_SHARE = 60;
  static final int MAX_LEFT_OUT_USERS = 20;
  static final long SHARE_MS = 3_600_000;

  /** More than one, so that an oversized log shrinks; few, since pruning delays the request. */
  static final int PRUNED_AT_ONCE = 4;

  private static final int MAX_TIME_RESETS = 16;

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

  /** Appends a record, assigning its sequence number and its link in the hash chain. */
  public static void append(CatalogTransaction catalog, AuditRecord.Builder record) {
    if (record.getAction().equals(NO_LINE)) {
      return;
    }
    AuditRecord.Builder entry = record.clone();
    if (!KeyEvents.isTarget(entry.getTarget())) {
      // The target of a rejected request is any text that its caller chose.
      entry.setTarget(PercentEncoder.visible(entry.getTargetBytes().toByteArray()));
    }
    AuditSettings settings = AuditRetention.present(catalog);
    String by = entry.getActor().getTenant();
    AuditLog cluster = new AuditLog(catalog, Principal.SYSTEM_TENANT_ID);
    boolean copied = !by.isEmpty() || cluster.hasRoomForStrangers(entry.getTimeMs());
    Optional<Integer> tenantId = tenantOf(catalog, entry);
    if (tenantId.isPresent()) {
      AuditLog own = new AuditLog(catalog, tenantId.get());
      boolean admitted = own.admitsByAction(entry);
      if (!admitted) {
        copied = false;
      } else if (by.equals(entry.getTenant())) {
        copied = own.isWithinItsShare(catalog.nowMs());
      }
      own.add(entry, admitted && (!by.isEmpty() || own.hasRoomForStrangers(entry.getTimeMs())));
      own.end(settings.getMaxAgeMs(), settings.getMaxTenantLines());
    } else if (!cluster.admitsByAction(entry)) {
      copied = false;
    }
    cluster.add(entry, copied);
    // Always write the head: of two changes planned on the same state, only one may commit.
    cluster.end(settings.getMaxAgeMs(), settings.getMaxLines());
  }

  /** Appends a line copied from another log, with a new sequence number and hash chain link. */
  public static void append(CatalogTransaction catalog, int tenantId, AuditRecord line) {
    AuditLog log = new AuditLog(catalog, tenantId);
    log.add(line.toBuilder(), true);
    catalog.put(CatalogKeys.auditHead(tenantId), log.head.build());
  }

  /** Returns the id of the entry's tenant; empty for cluster events and unknown tenants. */
  private static Optional<Integer> tenantOf(CatalogTransaction catalog, AuditRecord.Builder entry) {
    String name = entry.getTenant();
    return name.isEmpty() || name.equals(Principal.SYSTEM_TENANT)
        ? Optional.empty()
        : catalog.findTenant(name).map(TenantRecord::getTenantId);
  }

  /** Limits lines about keys. Notes the user of a dropped line, who could hide behind a flood. */
  private boolean admitsByAction(AuditRecord.Builder entry) {
    if (!entry.getAction().startsWith("kv.")) {
      return true;
    }
    AuditShare share = used(head.getKeysShare(), catalog.nowMs());
    head.setKeysShare(share);
    if (share.getLines() <= KEYS_SHARE) {
      return true;
    }
    String user = entry.getActor().getSubject();
    if (!user.isEmpty()
        && head.getLeftOutByCount() < MAX_LEFT_OUT_USERS
        && !head.getLeftOutByList().contains(user)) {
      head.addLeftOutBy(user);
    }
    return false;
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
    // The absolute value ends the period when the clock is set back.
    return Math.abs(nowMs - share.getBegunMs()) >= SHARE_MS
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
    if (head.getLeftOutByCount() > 0) {
      line.addDetailsBuilder()
          .setName("left_out_by")
          .setValue(String.join(", ", head.getLeftOutByList()));
      head.clearLeftOutBy();
    }
    String by = entry.getActor().getTenant();
    if (tenantId != Principal.SYSTEM_TENANT_ID && !by.isEmpty() && !by.equals(entry.getTenant())) {
      line.getActorBuilder().clearAddress(); // hide staff addresses from tenants
    }
    long sequence = head.getLast().getSequence() + 1;
    long timeMs = timeOf(entry, sequence);
    line.setSequence(sequence).setPrevious(head.getLast().getDigest()).setTimeMs(timeMs);
    byte[] text = AuditLine.write(line.build());
    catalog.putBytes(CatalogKeys.auditLine(tenantId, sequence), text);
    head.setLast(AuditLine.position(sequence, AuditLine.digest(text))).setLastTimeMs(timeMs);
  }

  /**
   * Searches by time need ascending times, so a line takes its predecessor's time if that is
   * slightly later. After the clock has gone back, the head notes where a new ascending run begins.
   */
  private long timeOf(AuditRecord.Builder entry, long sequence) {
    if (head.getLastTimeMs()
        <= Math.max(catalog.nowMs(), entry.getTimeMs()) + ClusterTime.MAX_SKEW_MS) {
      return Math.max(entry.getTimeMs(), head.getLastTimeMs());
    }
    List<Long> kept =
        head.getTimeResetsList().stream()
            .skip(Math.max(0, head.getTimeResetsCount() + 1 - MAX_TIME_RESETS))
            .toList();
    head.clearTimeResets().addAllTimeResets(kept).addTimeResets(sequence);
    return catalog.nowMs();
  }

  /**
   * A line that is dated in the future is as old as the first line after the clock's correction.
   */
  private long writtenAtMs(AuditRecord line) {
    long timeMs = line.getTimeMs();
    for (long reset : head.getTimeResetsList()) {
      if (reset > line.getSequence() && catalog.time().isFuture(timeMs)) {
        timeMs =
            AuditLine.read(catalog.getBytes(CatalogKeys.auditLine(tenantId, reset)).orElseThrow())
                .getTimeMs();
      }
    }
    return timeMs;
  }

  /** Prunes a few lines that exceed the age or count limit, then writes the log's head. */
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
      return false; // always keep the last line
    }
    String name = CatalogKeys.auditLine(tenantId, oldest);
    byte[] line =
        catalog
            .getBytes(name)
            .orElseThrow(() -> new IllegalStateException("the audit log lacks " + name));
    boolean tooMany = head.getLast().getSequence() - oldest >= maxLines;
    if (!tooMany && writtenAtMs(AuditLine.read(line)) >= catalog.time().earliestMs() - maxAgeMs) {
      return false;
    }
    catalog.delete(name);
    head.setPruned(AuditLine.position(oldest, AuditLine.digest(line)));
    return true;
  }

  /** Also logs the action in the tenant's own audit log, subject to its audit rate limit. */
  public static void includeTenant(TenantRecord tenant, CatalogTransaction catalog) {
    if (tenant.getShards() > 0) {
      catalog.audit().setTenant(tenant.getName());
    }
  }
}
