package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A token with which one machine joins the cluster. */
public record MachineTokenInfo(
    String id,
    @Schema("The argument of `quorate join`; only in the response to its creation")
        @Nullable String token,
    @Schema(values = {"both", "node", "gateway"}) String role,
    @Schema(values = {"unused", "used", "expired", "revoked"}) String state,
    @Schema("The machine that has used it, or that it replaces") @Nullable String machine,
    String createdBy,
    @Schema(format = "date-time") String expiresAt) {
  @Override
  public String toString() {
    return "MachineTokenInfo[id=" + id + ", state=" + state + "]";
  }
}
