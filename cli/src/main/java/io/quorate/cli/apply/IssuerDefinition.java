package io.quorate.cli.apply;

import io.quorate.client.admin.IssuerInfo;
import io.quorate.client.admin.IssuerRequests.PutIssuer;
import io.quorate.client.admin.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An issuer in a file. Its members are those of {@link PutIssuer}. */
record IssuerDefinition(
    String name,
    @Schema(maxLength = 256) String url,
    @Schema(maxLength = 256) String audience,
    @Schema(maxLength = 256) @Nullable String usernameClaim,
    boolean singleSignOn,
    List<String> scopes,
    List<IssuerInfo.Grant> grants) {
  IssuerDefinition {
    usernameClaim = Objects.requireNonNullElse(usernameClaim, "sub");
    scopes = Objects.requireNonNullElse(scopes, List.of());
    grants = Objects.requireNonNullElse(grants, List.of());
  }

  static IssuerDefinition of(IssuerInfo issuer) {
    return new IssuerDefinition(
        issuer.name(),
        issuer.url(),
        issuer.audience(),
        issuer.usernameClaim(),
        issuer.singleSignOn(),
        issuer.scopes(),
        issuer.grants());
  }

  /** The request that replaces the issuer with this tag, or creates one if the tag is null. */
  PutIssuer put(@Nullable String etag) {
    return new PutIssuer(
        name,
        url,
        audience,
        usernameClaim,
        grants,
        singleSignOn,
        scopes,
        false,
        etag,
        etag == null ? "*" : null);
  }

  PutIssuer dryRun(List<IssuerInfo.Grant> checked) {
    return new PutIssuer(
        name, url, audience, usernameClaim, checked, singleSignOn, scopes, true, null, null);
  }

  /** Adds the current grants for claims and tenants that this definition does not mention. */
  IssuerDefinition keeping(List<IssuerInfo.Grant> current) {
    List<IssuerInfo.Grant> all = new ArrayList<>(grants);
    current.stream()
        .filter(
            old ->
                grants.stream()
                    .noneMatch(
                        own ->
                            own.claim().equals(old.claim())
                                && own.value().equals(old.value())
                                && own.tenant().equals(old.tenant())))
        .forEach(all::add);
    return new IssuerDefinition(
        name,
        url,
        audience,
        usernameClaim,
        singleSignOn,
        scopes,
        Set.copyOf(all).equals(Set.copyOf(current)) ? current : all);
  }
}
