package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    @Nullable String etag,
    @Schema("Why this gateway can't verify the issuer's tokens")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable String warning)
    implements Tagged {
  public IssuerInfo {
    grants = Lists.copyOrEmpty(grants);
    scopes = Lists.copyOrEmpty(scopes);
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

    /** Returns {@code CLAIM=VALUE:TENANT:ROLE,...}, as the CLI reads it. */
    public String text() {
      return "%s=%s:%s:%s".formatted(claim, value, tenant, String.join(",", roles));
    }

    /**
     * Returns the roles that the first list grants and the second does not, with one grant for
     * each.
     */
    public static List<Grant> missing(List<Grant> from, List<Grant> in) {
      Set<Grant> kept = singleRoles(in).collect(Collectors.toSet());
      return singleRoles(from).filter(grant -> !kept.contains(grant)).distinct().toList();
    }

    private static Stream<Grant> singleRoles(List<Grant> grants) {
      return grants.stream()
          .flatMap(grant ->
              grant.roles.stream()
                  .map(role -> new Grant(grant.claim, grant.value, grant.tenant, List.of(role))));
    }
  }
}
