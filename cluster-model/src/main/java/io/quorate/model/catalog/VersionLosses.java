package io.quorate.model.catalog;

import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.VersionLoss;
import io.quorate.proto.op.LostVersions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Tracks when purges and restores have removed a tenant's kept versions, or numbered its keys'
 * versions again. Such a key looks new, so a revert to an earlier time would delete it. Pure.
 */
public final class VersionLosses {
  private VersionLosses() {}

  /** The digests of the {@link LostVersions} of a time and later. */
  public static List<Long> since(ClusterRecord cluster, TenantRecord tenant, long timeMs) {
    // Earlier releases recorded neither losses nor the starts of rules, and a recovery can drop
    // both.
    if (timeMs <= Math.max(cluster.getVersionLossesFromMs(), cluster.getRecoveredAtMs())) {
      return List.of(LostVersions.ALL_KEYS);
    }
    return tenant.getVersionLossesList().stream()
        .filter(loss -> loss.getAtMs() >= timeMs)
        .map(VersionLoss::getDigest)
        .toList();
  }

  /** Adds a loss of all keys. */
  public static TenantRecord withAll(TenantRecord tenant, long nowMs) {
    return with(tenant, LostVersions.ALL_KEYS, nowMs);
  }

  /** Adds a loss. Beyond the limit, the two oldest become one of all keys. */
  public static TenantRecord with(TenantRecord tenant, long digest, long nowMs) {
    if (tenant.getVersionRulesCount() == 0) {
      // A later rule does not cover this time anyway.
      return tenant;
    }
    List<VersionLoss> losses = new ArrayList<>(tenant.getVersionLossesList());
    losses.removeIf(loss ->
        loss.getAtMs() <= nowMs && (digest == LostVersions.ALL_KEYS || loss.getDigest() == digest));
    losses.add(VersionLoss.newBuilder().setDigest(digest).setAtMs(nowMs).build());
    losses.sort(Comparator.comparingLong(VersionLoss::getAtMs));
    if (losses.size() > LostVersions.MAX_DIGESTS) {
      losses.remove(0);
      losses.set(0, losses.get(0).toBuilder().setDigest(LostVersions.ALL_KEYS).build());
    }
    return tenant.toBuilder().clearVersionLosses().addAllVersionLosses(losses).build();
  }
}
