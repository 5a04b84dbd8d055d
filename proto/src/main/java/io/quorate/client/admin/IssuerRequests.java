package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests for external token issuers, whose tokens are exchanged for access tokens. */
public interface IssuerRequests {

  @AdminRoute(value = "GET /admin/v1/issuers", summary = "List the issuers")
  record ListIssuers() implements AdminRequest<List<IssuerInfo>> {}

  @RequiredPermission(Permission.ISSUER_MANAGE)
  @AdminRoute(
      value = "PUT /admin/v1/issuers/{issuer}",
      summary = "Create or replace an issuer",
      description =
          "A token with this issuer and audience gets the roles of all grants whose claim"
              + " equals or contains the value. A gateway fetches the issuer's keys only if its"
              + " `auth.issuer_hosts` lists the host.")
  record PutIssuer(
      @Schema(example = "corp") String issuer,
      @Schema(
              value = "Must equal the `iss` claim of the issuer's tokens",
              maxLength = 256,
              example = "https://login.example.com/realms/corp")
          String url,
      @Schema(
              value = "The value that the `aud` claim must contain",
              maxLength = 256,
              example = "quorate")
          String audience,
      @Schema(value = "The claim with the username; absent: `sub`", maxLength = 256)
          @Nullable String usernameClaim,
      List<IssuerInfo.Grant> grants,
      @Schema("Whether the web UI and the CLI sign in through it, with the audience as client id")
          @JsonInclude(JsonInclude.Include.NON_DEFAULT)
          boolean singleSignOn,
      @Schema("Requested besides `openid`; empty: `profile` and `email`")
          @JsonInclude(JsonInclude.Include.NON_EMPTY)
          List<String> scopes,
      boolean dryRun,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch,
      @Schema(value = Schema.IF_NONE_MATCH, values = "*") @Nullable String ifNoneMatch)
      implements AdminRequest<IssuerInfo> {
    public PutIssuer {
      grants = Lists.copyOrEmpty(grants);
      scopes = Lists.copyOrEmpty(scopes);
    }

    /** Creates an unconditional request, without single sign-on. */
    public PutIssuer(
        String issuer,
        String url,
        String audience,
        @Nullable String usernameClaim,
        List<IssuerInfo.Grant> grants) {
      this(issuer, url, audience, usernameClaim, grants, false, List.of(), false, null, null);
    }
  }

  @RequiredPermission(Permission.ISSUER_MANAGE)
  @AdminRoute(
      value = "PATCH /admin/v1/issuers/{issuer}",
      summary = "Change an issuer's settings, or add and remove grants",
      description = "Settings and grants that the request does not name stay as they are.")
  record UpdateIssuer(
      @Schema(example = "corp") String issuer,
      @Schema(maxLength = 256) @Nullable String url,
      @Schema(maxLength = 256) @Nullable String audience,
      @Schema(maxLength = 256) @Nullable String usernameClaim,
      @Nullable Boolean singleSignOn,
      @Nullable List<String> scopes,
      @Schema("Roles to take from existing grants; an entry without roles removes all of them")
          List<IssuerInfo.Grant> removeGrants,
      @Schema("Roles to give, after the removals") List<IssuerInfo.Grant> addGrants,
      boolean dryRun,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<IssuerInfo> {
    public UpdateIssuer {
      scopes = scopes == null ? null : List.copyOf(scopes);
      removeGrants = Lists.copyOrEmpty(removeGrants);
      addGrants = Lists.copyOrEmpty(addGrants);
    }
  }

  @RequiredPermission(Permission.ISSUER_MANAGE)
  @AdminRoute(
      value = "DELETE /admin/v1/issuers/{issuer}",
      summary = "Delete an issuer",
      description = "Access tokens that were issued for its tokens last for 15 minutes at most.")
  record DeleteIssuer(
      @Schema(example = "corp") String issuer,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<IssuerInfo> {
    /** Creates an unconditional request. */
    public DeleteIssuer(String issuer) {
      this(issuer, null);
    }
  }
}
