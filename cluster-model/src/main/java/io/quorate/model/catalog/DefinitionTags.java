package io.quorate.model.catalog;

import com.google.protobuf.MessageLite;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Entity tags of definitions, settings, schedules and rights: hashes of their content. Pure. */
public final class DefinitionTags {
  private static final int TAG_BYTES = 16;

  private DefinitionTags() {}

  /** The tag, with its quotes. */
  public static String of(MessageLite content) {
    return '"' + HexFormat.of().formatHex(Sha256.of(content.toByteArray()), 0, TAG_BYTES) + '"';
  }

  /** Whether the value of an {@code If-Match}, which is empty without one, allows a change. */
  public static boolean matches(String tags, Optional<? extends MessageLite> current) {
    return tags.isEmpty()
        || (current.isPresent()
            && (tags.equals("*") || List.of(tags.split(" *, *")).contains(of(current.get()))));
  }

  /** The content of a schedule, without what changes when it runs. */
  public static BackupSchedule settings(BackupSchedule schedule) {
    return schedule.toBuilder().clearNextAtMs().clearLastAtMs().clearFailed().build();
  }

  /** The identity of a tenant, and the settings that an update can change. */
  public static TenantRecord settings(TenantRecord tenant) {
    return TenantRecord.newBuilder()
        .setTenantId(tenant.getTenantId())
        .setHistoryWindowMs(tenant.getHistoryWindowMs())
        .setStorageQuota(tenant.getStorageQuota())
        .setRates(tenant.getRates())
        .setEtcd(EtcdTenants.isServed(tenant))
        .build();
  }

  public static ClusterRecord leaderZones(ClusterRecord cluster) {
    return ClusterRecord.newBuilder().addAllLeaderZones(cluster.getLeaderZonesList()).build();
  }

  /** The identity and the rights of a user, without what a sign-in or a new password changes. */
  public static UserRecord rights(UserRecord user) {
    return UserRecord.newBuilder()
        .setTenantId(user.getTenantId())
        .setUsername(user.getUsername())
        .setCreatedAtMs(user.getCreatedAtMs())
        .addAllRoles(user.getRolesList())
        .setDisabled(user.getDisabled())
        .build();
  }

  /** The identity and the client CAs of a tenant. */
  public static TenantRecord clientCas(TenantRecord tenant) {
    return TenantRecord.newBuilder()
        .setTenantId(tenant.getTenantId())
        .addAllClientCas(tenant.getClientCasList())
        .build();
  }

  /**
   * Checks the conditions of a change. Call it only if the change has an effect, so that a retry
   * after a lost response succeeds (RFC 9110, 13.1.1).
   *
   * @param current empty if the resource does not exist
   */
  public static void require(CatalogChange change, Optional<? extends MessageLite> current) {
    if (!matches(change.getIfMatch(), current) || (change.getIfAbsent() && current.isPresent())) {
      throw ErrorCode.PRECONDITION_FAILED.error(
          "another request has created, changed or deleted it since it was read; read it again");
    }
  }
}
