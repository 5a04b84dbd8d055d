package io.quorate.gateway.admin.access;

import io.quorate.client.admin.SigningKeyInfo;
import io.quorate.client.admin.SigningKeyRequests.ListSigningKeys;
import io.quorate.client.admin.SigningKeyRequests.RotateSigningKey;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RotateSigningKeyRequest;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.catalog.SigningPeriods;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.Comparator;

/** Actions on the keys that sign users' tokens. */
public record SigningKeyActions(CatalogSource catalogs, CatalogClient client, Clock clock) {

  public void mount(ActionRoutes routes) {
    routes.serve(
        ListSigningKeys.class,
        call ->
            Future.succeededFuture(
                catalogs.current().getSigningKeysList().stream()
                    .sorted(Comparator.comparingLong(SigningPeriods::beginMs).reversed())
                    .map(this::info)
                    .toList()));
    routes.serve(RotateSigningKey.class, this::rotate);
  }

  private Future<SigningKeyInfo> rotate(Call<RotateSigningKey> call) {
    RotateSigningKeyRequest.Builder rotate =
        RotateSigningKeyRequest.newBuilder()
            .setRevokeOlder(Boolean.TRUE.equals(call.request().revokeOld()));
    String publishFor = call.request().publishFor();
    if (publishFor != null) {
      rotate.setPublishMs(TimeSpan.parseMs(publishFor).orElseThrow());
    }
    return client
        .change(call.actor(), CatalogChange.newBuilder().setRotateSigningKey(rotate))
        .map(changed -> info(changed.getSigningKey()));
  }

  private SigningKeyInfo info(SigningKeyRecord key) {
    return new SigningKeyInfo(
        key.getKeyId(),
        state(key),
        Timestamps.of(key.getCreatedAtMs()),
        Timestamps.of(SigningPeriods.beginMs(key)),
        MasterKeys.keyIdOf(key.getSealedPrivateKey().toByteArray()).orElse(null));
  }

  /** A key is published, then signing, then verifying until the last of its tokens has expired. */
  private String state(SigningKeyRecord key) {
    long nowMs = clock.millis();
    if (SigningPeriods.beginMs(key) > nowMs) {
      return "published";
    }
    long endMs = SigningPeriods.endMs(key, catalogs.current().getSigningKeysList());
    return endMs > nowMs ? "signing" : "verifying";
  }
}
