package io.quorate.storage.background.backup.store;

import io.quorate.internal.v1.Cut;
import io.quorate.model.access.Principal;
import io.quorate.proto.key.XxHash64;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a backup's id says, as in {@code acme-20261231-3f9a1c-12-h5d41402a}: the tenant or group,
 * the day in UTC, six digits of the cluster id, the job, and a digest of the backup's cut. Copies
 * of a cluster repeat job ids, but not cuts. Earlier versions wrote no digest. Pure.
 */
public record BackupId(String name, LocalDate day, String cluster, long jobId, boolean hasCut) {
  private static final int CLUSTER_DIGITS = 6;

  /** Leaves room for the rest within the 85 characters that a snapshot file's header takes. */
  private static final int NAME_CHARS = 39;

  private static final Pattern FORM =
      Pattern.compile("(.+)-(\\d{4}[01]\\d[0-3]\\d)-([0-9a-f]{6})-(\\d{1,18})(-h[0-9a-f]{8})?");

  /** Builds the id of a job's backup. */
  public static String of(
      String name, long nowMs, String clusterId, long jobId, Optional<Cut> cut) {
    String day =
        DateTimeFormatter.BASIC_ISO_DATE.format(
            LocalDate.ofInstant(Instant.ofEpochMilli(nowMs), ZoneOffset.UTC));
    String rest = "-%s-%s-%s".formatted(day, clusterDigits(clusterId), jobId);
    if (cut.isEmpty()) {
      return name + rest;
    }
    byte[] bytes = cut.get().toByteArray();
    String digest = HexFormat.of().toHexDigits((int) XxHash64.hash(bytes, 0, bytes.length));
    return name.substring(0, Math.min(NAME_CHARS, name.length())) + rest + "-h" + digest;
  }

  /** Returns empty for the name of any other directory. */
  public static Optional<BackupId> parse(String id) {
    Matcher parts = FORM.matcher(id);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new BackupId(
              parts.group(1),
              LocalDate.parse(parts.group(2), DateTimeFormatter.BASIC_ISO_DATE),
              parts.group(3),
              Long.parseLong(parts.group(4)),
              parts.group(5) != null));
    } catch (DateTimeParseException noDay) {
      return Optional.empty();
    }
  }

  /** The job in a backup's id, or 0 for the name of any other directory. */
  public static long jobIdOf(String id) {
    return parse(id).map(BackupId::jobId).orElse(0L);
  }

  public static String clusterDigits(String clusterId) {
    return clusterId.substring(0, Math.min(CLUSTER_DIGITS, clusterId.length()));
  }

  public boolean isOf(String clusterId) {
    return cluster.equals(clusterDigits(clusterId));
  }

  /** Selects the newest names that can be the ids of a cluster's backups. */
  public static List<String> newestOf(Collection<String> names, String clusterId, int limit) {
    Map<String, BackupId> ids = new HashMap<>();
    names.forEach(
        name -> parse(name).filter(id -> id.isOf(clusterId)).ifPresent(id -> ids.put(name, id)));
    return ids.entrySet().stream()
        .sorted(
            Map.Entry.comparingByValue(
                Comparator.comparing(BackupId::day).thenComparingLong(BackupId::jobId).reversed()))
        .limit(limit)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Long names are cut, and the backups of groups belong to {@code system}. */
  boolean mayBeOfTenant(String tenant) {
    return tenant.equals(Principal.SYSTEM_TENANT)
        || (name.length() == NAME_CHARS ? tenant.startsWith(name) : tenant.equals(name));
  }

  /** A time that is not before the start of the backup. */
  long latestMs() {
    return day.plusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli() - 1;
  }

  /** A time that is not after the start of the backup. */
  public long earliestMs() {
    return day.atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();
  }
}
