package io.quorate.client.admin;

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
      List<IssuerInfo.Grant> grants)
      implements AdminRequest<IssuerInfo> {
    public PutIssuer {
      grants = Lists.copyOrEmpty(grants);
    }
  }

  @RequiredPermission(Permission.ISSUER_MANAGE)
  @AdminRoute(
      value = "DELETE /admin/v1/issuers/{issuer}",
      summary = "Delete an issuer",
      description = "Access tokens that were issued for its tokens last for 15 minutes at most.")
  record DeleteIssuer(@Schema(example = "corp") String issuer)
      implements AdminRequest<IssuerInfo> {}
}
