package io.quorate.storage.control.admin.access;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.RotateSigningKeyRequest;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.SigningPeriods;
import io.quorate.model.secret.MasterKeys;
import io.quorate.storage.cluster.catalog.SigningKeys;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Rotates the signing key: adds one that takes over after a delay. Verifiers must know a key before
 * it signs: gateways and nodes are notified at once, others fetch the published keys every few
 * minutes.
 */
public final class SigningKeyRotation {
  /** Twice as long as other verifiers may cache the published keys. */
  private static final long DEFAULT_PUBLISH_MS = TimeUnit.MINUTES.toMillis(10);

  private static final long LEAST_PUBLISH_MS = 1_000;
  private static final long MOST_PUBLISH_MS = TimeUnit.DAYS.toMillis(7);
  private static final int MAX_KEYS = 16;

  private SigningKeyRotation() {}

  /** Returns the new key, which is encrypted under the current master key. */
  public static SigningKeyRecord apply(
      RotateSigningKeyRequest request, CatalogTransaction catalog, MasterKeys masterKeys) {
    catalog.describe("signing_key.rotate", "signing-key");
    long publishMs =
        request.getPublishMs() != 0
            ? request.getPublishMs()
            : request.getRevokeOlder() ? LEAST_PUBLISH_MS : DEFAULT_PUBLISH_MS;
    if (publishMs < LEAST_PUBLISH_MS || publishMs > MOST_PUBLISH_MS) {
      throw invalid("publish_for must be from 1 second to 7 days");
    }
    List<SigningKeyRecord> present =
        catalog.list(CatalogKeys.SIGNING_KEYS, Integer.MAX_VALUE, SigningKeyRecord.parser());
    for (SigningKeyRecord key : present) {
      if (SigningPeriods.beginMs(key) > catalog.nowMs() && request.getRevokeOlder()) {
        // An intruder must not delay a revocation by a rotation of their own.
        catalog.delete(CatalogKeys.signingKey(key.getKeyId()));
      } else if (SigningPeriods.beginMs(key) > catalog.nowMs()) {
        throw conflict(
            "a key rotation is already in progress; the new key starts signing at "
                + Instant.ofEpochMilli(SigningPeriods.beginMs(key)));
      }
    }
    if (present.size() >= MAX_KEYS && !request.getRevokeOlder()) {
      throw conflict(
          "the limit of "
              + MAX_KEYS
              + " signing keys is reached; retry when the tokens of the oldest have expired");
    }
    if (!request.hasKey()) {
      throw conflict("a key rotation is already in progress; its key is being generated");
    }
    SigningKeyRecord key =
        SigningKeys.sealed(request.getKey(), masterKeys).toBuilder()
            .setCreatedAtMs(catalog.nowMs())
            .setSignsFromMs(catalog.nowMs() + publishMs)
            .setRevokesOlder(request.getRevokeOlder())
            .build();
    catalog.audit().setTarget("signing-key/" + key.getKeyId());
    catalog.put(CatalogKeys.signingKey(key.getKeyId()), key);
    return key;
  }

  /**
   * Deletes all keys, also one that does not sign yet, and adds one that signs at once. No limit
   * applies, so that an intruder can't prevent it.
   *
   * @param sealed a new key, encrypted by the leader
   * @param masterKeyId that must encrypt it; empty: any
   */
  public static void replaceAll(
      SigningKeyRecord sealed, String masterKeyId, CatalogTransaction catalog) {
    if (MasterKeys.keyIdOf(sealed.getSealedPrivateKey().toByteArray())
        .filter(keyId -> masterKeyId.isEmpty() || keyId.equals(masterKeyId))
        .isEmpty()) {
      throw conflict(
          "the leader of meta does not use the cluster's master key; run quorate machine renew on its machine");
    }
    catalog.names(CatalogKeys.SIGNING_KEYS, Integer.MAX_VALUE).forEach(catalog::delete);
    catalog.put(
        CatalogKeys.signingKey(sealed.getKeyId()),
        sealed.toBuilder().setCreatedAtMs(catalog.nowMs()).setSignsFromMs(catalog.nowMs()).build());
  }
}
