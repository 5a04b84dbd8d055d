package io.quorate.client.admin;

/** A token with which new nodes join the cluster. It is shown only once. */
public record JoinTokenInfo(String token, @Schema(format = "date-time") String expiresAt) {
  @Override
  public String toString() {
    return "JoinTokenInfo[expiresAt=" + expiresAt + "]";
  }
}
