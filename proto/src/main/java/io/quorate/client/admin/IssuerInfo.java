package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An external token issuer, whose tokens are exchanged for access tokens. */
public record IssuerInfo(
    String name,
    @Schema("Must equal the `iss` claim of the issuer's tokens") String url,
    @Schema("The value that the `aud` claim must contain") String audience,
    @Schema("The claim with the username") String usernameClaim,
    List<Grant> grants,
    @Schema(format = "date-time") @Nullable String createdAt,
    @Schema("Whether the web UI and the CLI sign in through it, with the audience as client id")
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean singleSignOn,
    @Schema("Requested besides `openid`; empty: `profile` and `email`")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> scopes,
    @Nullable String etag)
    implements Tagged {
  public IssuerInfo {
    grants = Lists.copyOrEmpty(grants);
    scopes = Lists.copyOrEmpty(scopes);
  }

  /** Without single sign-on. */
  public IssuerInfo(
      String name,
      String url,
      String audience,
      String usernameClaim,
      List<Grant> grants,
      @Nullable String createdAt) {
    this(name, url, audience, usernameClaim, grants, createdAt, false, List.of(), null);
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
