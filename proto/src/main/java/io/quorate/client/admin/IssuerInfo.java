package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An external token issuer, whose tokens are exchanged for access tokens. */
public record IssuerInfo(
    String name,
    @Schema("Must equal the `iss` claim of the issuer's tokens") String url,
    @Schema("The value that the `aud` claim must contain") String audience,
    @Schema("The claim with the username") String usernameClaim,
    List<Grant> grants,
    @Schema(format = "date-time") @Nullable String createdAt) {

  public IssuerInfo {
    grants = Lists.copyOrEmpty(grants);
  }

  /** Grants these roles in the tenant to tokens whose claim equals or contains the value. */
  public record Grant(
      @Schema(value = "Such as `groups`", maxLength = 256) String claim,
      @Schema(maxLength = 256) String value,
      @Schema(maxLength = 256) String tenant,
      @Schema(maxLength = 256) List<String> roles) {
    public Grant {
      roles = Lists.copyOrEmpty(roles);
    }
  }
}
