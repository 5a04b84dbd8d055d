package io.quorate.client.admin;

/** An access token. It is shown only once. */
public record AccessToken(String accessToken, @Schema("In seconds") long expiresIn) {
  @Override
  public String toString() {
    return "AccessToken[not shown]";
  }
}
