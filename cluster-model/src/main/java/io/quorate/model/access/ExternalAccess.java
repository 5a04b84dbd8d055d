package io.quorate.model.access;

import io.quorate.internal.v1.DisplayNameBucket;
import io.quorate.internal.v1.ExternalSession;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.IssuerRecord.Grant;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rights of issuers' users, and the ids by which they are revoked.
 *
 * <p>An exchanged token has no record that could be ended. So each token of such a user has a
 * {@link TokenBasis}: the ids of its issuer, its user and its grants, and the cluster's access
 * generation. A change that takes rights away raises that generation, and revokes the lower ones
 * for an id. The ids are digests, which keeps tokens short. Pure.
 */
public final class ExternalAccess {
  private static final int ID_BYTES = 12;

  /** Keeps a token within its size limit. */
  private static final int MAX_GRANT_IDS = 8;

  private ExternalAccess() {}

  /** Whether this is the name of an issuer's user, {@code issuer:name}. */
  public static boolean isUser(String username) {
    return username.indexOf(':') > 0;
  }

  public static String issuerOf(String username) {
    return username.substring(0, username.indexOf(':'));
  }

  /** The error for a user whom the issuer has authenticated, and who may know the reason. */
  public static QuorateException disabled(String username, String tenant) {
    return ErrorCode.UNAUTHENTICATED.error(
        "user %s is disabled in tenant %s; ask one of its owners".formatted(username, tenant));
  }

  /** The grants, in all tenants, that match the claims of a session. */
  public static Stream<Grant> grants(IssuerRecord issuer, ExternalSession session) {
    if (!issuer.getSingleSignOn()
        || !issuer.getUrl().equals(session.getUrl())
        || !issuer.getAudience().equals(session.getAudience())) {
      return Stream.empty();
    }
    Set<List<String>> claims =
        session.getClaimsList().stream()
            .map(claim -> List.of(claim.getName(), claim.getValue()))
            .collect(Collectors.toSet());
    return issuer.getGrantsList().stream()
        .filter(grant -> claims.contains(List.of(grant.getClaim(), grant.getValue())));
  }

  /** The roles that these grants give together, sorted. */
  public static List<String> roles(List<Grant> grants) {
    return grants.stream()
        .flatMap(grant -> grant.getRolesList().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** The basis of a token whose roles come from these grants of a tenant. */
  public static TokenBasis basis(
      String username, int tenantId, List<Grant> grants, int generation) {
    String issuer = issuerOf(username);
    List<String> ids = grants.stream().map(grant -> grantId(issuer, grant)).distinct().toList();
    return TokenBasis.newBuilder()
        .addIds(tokensId(issuer))
        .addIds(userId(tenantId, username))
        .addAllIds(ids.size() > MAX_GRANT_IDS ? List.of(anyGrantId(issuer, tenantId)) : ids)
        .setGeneration(generation)
        .build();
  }

  /** Stands for all access tokens of an issuer's users. */
  public static String tokensId(String issuer) {
    return id("tokens/" + issuer);
  }

  /** Stands for all sessions of an issuer's users, which can't be renewed once it is revoked. */
  public static String sessionsId(String issuer) {
    return id("sessions/" + issuer);
  }

  public static String userId(int tenantId, String username) {
    return id("user/" + tenantId + "/" + username);
  }

  /** Stands for the roles that one value of a claim gives in a tenant. */
  public static String grantId(String issuer, Grant grant) {
    return id(
        "grant/%s/%s/%s\n%s"
            .formatted(issuer, grant.getTenantId(), grant.getClaim(), grant.getValue()));
  }

  /** Stands for all grants in a tenant, in tokens that have too many to list. */
  public static String anyGrantId(String issuer, int tenantId) {
    return id("grants/" + issuer + "/" + tenantId);
  }

  private static String id(String name) {
    return Base64.getUrlEncoder()
        .encodeToString(Arrays.copyOf(Sha256.of(name.getBytes(StandardCharsets.UTF_8)), ID_BYTES));
  }

  /** A user's display name; empty if the bucket has none. */
  public static String displayName(DisplayNameBucket bucket, String username) {
    return bucket.getEntriesList().stream()
        .filter(entry -> entry.getUsername().equals(username))
        .map(DisplayNameBucket.Entry::getDisplayName)
        .findFirst()
        .orElse("");
  }
}
