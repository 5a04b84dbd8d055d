package io.quorate.gateway.issuer;

import io.quorate.internal.v1.IssuerRecord.Grant;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.ExternalAccess;
import java.util.List;

/**
 * A user authenticated by an external issuer, with the tenant and roles granted here.
 *
 * @param username {@code issuer:name}, so that it can't collide with a local user
 * @param displayName empty if the token has no name
 * @param expiresAtSeconds expiry of the external token, which tokens issued for it must not outlive
 */
public record ExternalIdentity(
    TenantRecord tenant,
    String username,
    String displayName,
    List<Grant> grants,
    long expiresAtSeconds) {
  public List<String> roles() {
    return ExternalAccess.roles(grants);
  }
}
