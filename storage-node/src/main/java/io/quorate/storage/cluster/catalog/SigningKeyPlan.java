package io.quorate.storage.cluster.catalog;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.access.TokenClaims;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.SigningPeriods;
import io.quorate.model.secret.MasterKeys;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import io.quorate.storage.data.command.Command.Guard;
import io.quorate.storage.data.command.Command.Mutation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Life cycle of signing keys: a key signs until the next one takes over, then only verifies, and is
 * deleted when its last token has expired. Private keys are re-encrypted after a rotation of the
 * master key. Each changed record is guarded by its mod revision.
 */
public final class SigningKeyPlan {
  /** A key is rotated automatically at this age. */
  private static final long MAX_AGE_MS = TimeUnit.DAYS.toMillis(90);

  /** How far the clocks of gateways may lag behind this node's. */
  private static final long CLOCK_SKEW_MS = TimeUnit.MINUTES.toMillis(5);

  private static final long TOKEN_MS =
      TimeUnit.SECONDS.toMillis(TokenClaims.LONGEST_LIFETIME_SECONDS);

  private SigningKeyPlan() {}

  /**
   * The change that is needed now; empty if none is.
   *
   * @param clonedAtMs if a key is older, the cluster's original has it too, and all are replaced
   */
  public static Optional<CatalogUpdate> plan(
      CatalogContent catalog, MasterKeys masterKeys, ClusterTime time, long clonedAtMs) {
    List<Guard> guards = new ArrayList<>();
    List<Mutation> changes = new ArrayList<>();
    List<SigningKeyRecord> keys = catalog.view().getSigningKeysList();
    boolean replacesAll =
        hasKeyBefore(catalog.view(), clonedAtMs) || areLost(catalog.view(), masterKeys);
    if (replacesAll) {
      // A session of etcd's API has a copy of its key, which only a revocation ends.
      SigningKeyRecord key =
          SigningKeys.generate(Math.max(time.nowMs(), clonedAtMs), masterKeys).toBuilder()
              .setRevokesOlder(true)
              .build();
      byte[] name = CatalogKeys.bytes(CatalogKeys.signingKey(key.getKeyId()));
      changes.add(new Mutation(name, false, key.toByteArray()));
    }
    for (SigningKeyRecord key : keys) {
      String record = CatalogKeys.signingKey(key.getKeyId());
      byte[] name = CatalogKeys.bytes(record);
      Optional<SigningKeyRecord> next =
          replacesAll || isRevoked(key, keys, time.nowMs())
              ? Optional.empty()
              : next(key, SigningPeriods.endMs(key, keys), masterKeys, time.earliestMs());
      if (!next.equals(Optional.of(key))) {
        guards.add(new Guard(name, catalog.modRevision(record)));
        changes.add(
            new Mutation(
                name, next.isEmpty(), next.map(SigningKeyRecord::toByteArray).orElse(new byte[0])));
      }
    }
    return changes.isEmpty() ? Optional.empty() : Optional.of(new CatalogUpdate(guards, changes));
  }

  /** Whether the catalog has a signing key that was created before this time. */
  public static boolean hasKeyBefore(CatalogView view, long timeMs) {
    return view.getSigningKeysList().stream().anyMatch(key -> key.getCreatedAtMs() < timeMs);
  }

  /**
   * Whether a recovery has taken the catalog back to before its machines dropped a master key, so
   * that nobody could sign in. In other cases, this node's own file is likelier to be wrong.
   */
  private static boolean areLost(CatalogView view, MasterKeys masterKeys) {
    List<SigningKeyRecord> keys = view.getSigningKeysList();
    List<String> sealedBy =
        keys.stream()
            .flatMap(key -> MasterKeys.keyIdOf(key.getSealedPrivateKey().toByteArray()).stream())
            .toList();
    return view.getAdmittedMachinesCount() > 0
        && keys.stream()
            .allMatch(key -> key.getCreatedAtMs() < view.getCluster().getRecoveredAtMs())
        && !sealedBy.isEmpty()
        && sealedBy.stream().noneMatch(masterKeys.keyIds()::contains);
  }

  private static boolean isRevoked(SigningKeyRecord key, List<SigningKeyRecord> keys, long nowMs) {
    return keys.stream()
        .filter(SigningKeyRecord::getRevokesOlder)
        .mapToLong(SigningPeriods::beginMs)
        .anyMatch(begin -> begin > SigningPeriods.beginMs(key) && begin <= nowMs);
  }

  /** Whether the newest key is old enough to be rotated. */
  public static boolean isRotationDue(CatalogContent catalog, long nowMs) {
    return catalog.view().getSigningKeysList().stream()
        .max(Comparator.comparingLong(SigningPeriods::beginMs))
        .filter(newest -> nowMs - newest.getCreatedAtMs() > MAX_AGE_MS)
        .isPresent();
  }

  private static Optional<SigningKeyRecord> next(
      SigningKeyRecord key, long endMs, MasterKeys masterKeys, long nowMs) {
    if (nowMs - CLOCK_SKEW_MS - TOKEN_MS > endMs) {
      return Optional.empty();
    }
    if (nowMs - CLOCK_SKEW_MS > endMs) {
      return Optional.of(key.toBuilder().clearPrivateKey().clearSealedPrivateKey().build());
    }
    boolean isSecret = !key.getPrivateKey().isEmpty() || !key.getSealedPrivateKey().isEmpty();
    return Optional.of(
        isSecret && !masterKeys.isCurrent(key.getSealedPrivateKey().toByteArray())
            ? SigningKeys.sealed(key, masterKeys)
            : key);
  }
}
