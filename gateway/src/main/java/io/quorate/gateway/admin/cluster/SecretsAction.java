package io.quorate.gateway.admin.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MachineRequests.RotateSecrets;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.http.Bodies;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.RotateSecretsRequest;
import io.quorate.internal.v1.RotationPlan;
import io.quorate.model.job.Job;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Base64;
import java.util.List;

/**
 * Begins a replacement of the secrets. The leader of {@code meta} verifies the plan, and only the
 * machines can decrypt it. One per event loop.
 */
public record SecretsAction(CatalogClient client, MachineDeparture departure) {
  /** The plan has about 6 KB for each machine. */
  private static final int MAX_BODY_BYTES = 4 << 20;

  private static final long BUFFERED_BYTES = 16 << 20;
  private static final long BODY_TIMEOUT_MS = 60_000;

  public void mount(ActionRoutes routes, Vertx vertx) {
    routes.serveBytes(
        RotateSecrets.class,
        new Bodies(vertx, new BufferBudget(BUFFERED_BYTES), BODY_TIMEOUT_MS),
        MAX_BODY_BYTES,
        this::rotate);
  }

  private Future<JobInfo> rotate(Call<RotateSecrets> call) {
    RotateSecretsRequest request;
    List<String> expelled;
    try {
      request =
          RotateSecretsRequest.newBuilder()
              .setPlan(decode(call.request().plan()))
              .setSignature(decode(call.request().signature()))
              .build();
      expelled = RotationPlan.parseFrom(request.getPlan()).getExpelsList();
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid plan: use quorate cluster rotate-secrets", e);
    }
    boolean isDryRun = call.request().dryRun();
    return departure
        .prepare(isDryRun ? List.of() : expelled)
        .map(down ->
            CatalogChange.newBuilder().setRotateSecrets(request.toBuilder().addAllDownNodes(down)))
        .<CatalogChanged>compose(change ->
            isDryRun ? client.dryRun(call.actor(), change) : client.change(call.actor(), change))
        .map(begun -> Job.of(begun.getJob()).info());
  }

  private static ByteString decode(String base64) {
    return ByteString.copyFrom(Base64.getDecoder().decode(base64));
  }
}
