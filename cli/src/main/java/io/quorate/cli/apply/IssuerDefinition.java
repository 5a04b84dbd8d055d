package io.quorate.cli.apply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerInfo.Grant;
import io.quorate.client.admin.Schema;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An issuer in a file.
 *
 * @param keptGrants grants that are neither added nor pruned. An export has those of the tenants
 *     that it leaves out, whose names may be free or belong to others when it is applied.
 */
record IssuerDefinition(
    String name,
    @Schema(maxLength = 256) String url,
    @Schema(maxLength = 256) String audience,
    @Schema(maxLength = 256) @Nullable String usernameClaim,
    boolean singleSignOn,
    List<String> scopes,
    List<Grant> grants,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Grant> keptGrants) {
  IssuerDefinition {

    scopes = Objects.requireNonNullElse(scopes, List.of());
    grants = Objects.requireNonNullElse(grants, List.of());
    keptGrants = Objects.requireNonNullElse(keptGrants, List.of());
  }

  static IssuerDefinition of(IssuerInfo issuer) {
    return new IssuerDefinition(
        issuer.name(),
        issuer.url(),
        issuer.audience(),
        issuer.usernameClaim(),
        issuer.singleSignOn(),
        issuer.scopes(),
        issuer.grants(),
        List.of());
  }

  IssuerDefinition with(List<Grant> granted, List<Grant> kept) {
    return new IssuerDefinition(
        name, url, audience, usernameClaim, singleSignOn, scopes, granted, kept);
  }

  /**
   * This issuer with another's name claim, if it has none itself. An omitted claim must not change
   * the current one, because blocked users would get other names.
   */
  IssuerDefinition withClaimOf(@Nullable IssuerDefinition other) {
    String inherited = other == null ? "sub" : other.usernameClaim;
    return new IssuerDefinition(
        name,
        url,
        audience,
        usernameClaim == null ? inherited : usernameClaim,
        singleSignOn,
        scopes,
        grants,
        keptGrants);
  }

  /** This issuer without grants. */
  IssuerDefinition settings() {
    return with(List.of(), List.of());
  }

  /** Adds the grants of another entry for this issuer. */
  IssuerDefinition and(IssuerDefinition other) {
    return with(
        Stream.concat(grants.stream(), other.grants.stream()).toList(),
        Stream.concat(keptGrants.stream(), other.keptGrants.stream()).toList());
  }
}
