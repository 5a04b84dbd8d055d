package io.quorate.storage.data.quota;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.CodedInputStream;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.platform.file.Checksums;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the tenants' limits and the format level across restarts, because a node can lead a group
 * before it has the catalog. It also keeps the usage of the tenants that have reached a quota,
 * which may be in other groups. A node runs without the file too, as it must on a full disk.
 *
 * <pre>
 * limits = "quorate-limits 1\n" length:varint CatalogView length:varint UsageTotals crc32c:i32
 * </pre>
 *
 * <p>Thread-safe; blocks for the disk.
 */
public final class LimitsFile {
  private static final Logger LOG = LoggerFactory.getLogger(LimitsFile.class);
  private static final byte[] HEADER = "quorate-limits 1\n".getBytes(US_ASCII);

  private final Path file;
  private final TenantRules rules;
  private final UsageLedger ledger;
  private TenantDirectory seen = TenantDirectory.EMPTY;
  private CatalogView limits = CatalogView.getDefaultInstance();
  private CatalogView savedLimits = CatalogView.getDefaultInstance();
  private List<Reached> savedAtQuota = List.of();
  private boolean isFailing;

  private record Reached(int tenantId, boolean keys, boolean bytes) {
    static Reached of(TenantUsage used, TenantDirectory tenants) {
      TenantRecord tenant = tenants.recordOrEmpty(used.getTenantId());
      return new Reached(
          used.getTenantId(),
          TenantRules.isAtQuota(tenant, new Usage(used.getKeys(), 0, 0)),
          TenantRules.isAtQuota(tenant, new Usage(0, used.getBytes(), 0)));
    }
  }

  public LimitsFile(Path directory, TenantRules rules, UsageLedger ledger) {
    this.file = directory.resolve("limits");
    this.rules = rules;
    this.ledger = ledger;
  }

  /** Gives the rules and the ledger what the previous run has saved, before they get newer data. */
  public synchronized void load(String clusterId) {
    if (!Files.exists(file)) {
      return;
    }
    try {
      byte[] bytes = Files.readAllBytes(file);
      int end = bytes.length - Integer.BYTES;
      if (end < HEADER.length
          || !Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)
          || ByteBuffer.wrap(bytes).getInt(end) != Checksums.crc32c(bytes, 0, end)) {
        throw new IOException("it is damaged, or has another version");
      }
      CodedInputStream in = CodedInputStream.newInstance(bytes, HEADER.length, end - HEADER.length);
      CatalogView view = CatalogView.parseFrom(in.readByteArray());
      if (view.getCluster().getClusterId().equals(clusterId)) {
        ledger.recall(UsageTotals.parseFrom(in.readByteArray()).getTenantsList());
        rules.recall(TenantDirectory.of(view));
      }
    } catch (IOException e) {
      LOG.warn("limits of the previous run not read file={} error={}", file, e.toString());
    }
  }

  /** Replaces the file if a limit has changed, or a tenant has reached or left its quota. */
  public synchronized void saveIfChanged(TenantDirectory tenants) {
    if (!tenants.view().hasCluster()) {
      return;
    }
    if (!tenants.equals(seen)) {
      seen = tenants;
      limits = limitsOf(tenants);
    }
    List<TenantUsage> usage = ledger.atQuota(tenants);
    List<Reached> atQuota = usage.stream().map(used -> Reached.of(used, tenants)).toList();
    if (limits.equals(savedLimits) && atQuota.equals(savedAtQuota)) {
      return;
    }
    try {
      DurableFiles.replace(file, encode(limits, usage));
      savedLimits = limits;
      savedAtQuota = atQuota;
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.warn("limits not saved, retrying file={} error={}", file, e.toString());
      }
      isFailing = true;
    }
  }

  /**
   * Leaves out lost shards, which gateways enforce by a newer catalog. A suspension only spares
   * leases.
   */
  private static CatalogView limitsOf(TenantDirectory tenants) {
    CatalogView view = tenants.view();
    CatalogView.Builder kept = CatalogView.newBuilder();
    kept.getClusterBuilder()
        .setClusterId(view.getCluster().getClusterId())
        .setFormatLevel(view.getCluster().getFormatLevel());
    for (TenantRecord tenant : view.getTenantsList()) {
      TenantRecord.Builder record =
          TenantRecord.newBuilder().setHistoryWindowMs(tenant.getHistoryWindowMs());
      record.setSuspended(
          TenantRules.isSuspended(tenant) && FormatLevel.SAFE_DEFAULTS.isActiveIn(view));
      if (tenant.getRates().getLeases() > 0) {
        record.getRatesBuilder().setLeases(tenant.getRates().getLeases());
      }
      if (tenant.hasStorageQuota()) {
        record.setStorageQuota(tenant.getStorageQuota());
        record.addAllVersionRules(tenant.getVersionRulesList());
        kept.addAllRoutes(tenants.routes(tenant.getTenantId()));
      }
      if (record.build().getSerializedSize() > 0) {
        kept.addTenants(record.setTenantId(tenant.getTenantId()));
      }
    }
    return kept.build();
  }

  private static ByteBuffer encode(CatalogView limits, List<TenantUsage> usage) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(HEADER);
    limits.writeDelimitedTo(out);
    UsageTotals.newBuilder().addAllTenants(usage).build().writeDelimitedTo(out);
    byte[] bytes = out.toByteArray();
    return ByteBuffer.allocate(bytes.length + Integer.BYTES)
        .put(bytes)
        .putInt(Checksums.crc32c(bytes))
        .flip();
  }
}
