package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests about the machines that get their certificates from the cluster, and their tokens. */
public interface MachineRequests {
  @RequiredPermission(Permission.MACHINE_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/machine-tokens",
      summary = "Create a token with which one machine joins",
      description =
          "The token gives full control of the cluster until it is used. 409 if the cluster was installed by hand, and has not opted in.",
      status = 201)
  record CreateMachineToken(
      @Schema(
              value = "The machine's servers; absent: both, or those of the replaced machine",
              values = {"both", "node", "gateway"})
          @Nullable String role,
      @Schema("The machine whose name and place it takes") @Nullable String replaces,
      @Schema(value = "At most 7d; absent: 1h", minimum = 1, format = Schema.TIME_SPAN)
          @Nullable String ttl)
      implements AdminRequest<MachineTokenInfo> {}

  @RequiredPermission(Permission.MACHINE_MANAGE)
  @AdminRoute(value = "GET /admin/v1/machine-tokens", summary = "List the recent machine tokens")
  record ListMachineTokens() implements AdminRequest<List<MachineTokenInfo>> {}

  @RequiredPermission(Permission.MACHINE_MANAGE)
  @AdminRoute(
      value = "DELETE /admin/v1/machine-tokens/{id}",
      summary = "Revoke a machine token",
      description = "A machine that has joined with it stays.")
  record RevokeMachineToken(@Schema(example = "0123456789ab") String id)
      implements AdminRequest<MachineTokenInfo> {}

  @AdminRoute(
      value = "GET /admin/v1/machines",
      summary = "List the machines whose certificates the cluster renews")
  record ListMachines() implements AdminRequest<List<MachineInfo>> {}

  @RequiredPermission(Permission.MACHINE_MANAGE)
  @AdminRoute(
      value = "DELETE /admin/v1/machines/{machine}",
      summary = "Remove a machine, so that the other servers reject it",
      description =
          "It also ends the session of its join, and revokes all unused machine tokens and join tokens. 409 if a group would lose its quorum, or if no gateway would remain.")
  record RemoveMachine(@Schema(example = "h1") String machine)
      implements AdminRequest<MachineInfo> {}

  @RequiredPermission(Permission.MACHINE_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/secrets/rotate",
      summary = "Expel machines, and replace the cluster's secrets",
      description =
          "Only `quorate machine expel` and `quorate cluster rotate-secrets` can build this request, because a machine with a node must sign it. It ends all sessions.",
      status = 202)
  record RotateSecrets(
      @Schema(value = "The encrypted secrets, in base64", maxLength = 4_000_000, example = "AA==")
          String plan,
      @Schema(value = "By the machine's key, in base64", maxLength = 256, example = "AA==")
          String signature,
      @Schema("Only check the request") boolean dryRun)
      implements AdminRequest<JobInfo> {}
}
