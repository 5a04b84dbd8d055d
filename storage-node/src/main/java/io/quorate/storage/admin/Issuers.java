package io.quorate.storage.admin;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.admin.AdminErrors.checkArgument;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.DefinitionTags;
import io.quorate.proto.error.ErrorCode;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * External token issuers, whose tokens are exchanged for ours. Staff map claims to roles one by
 * one: no token can name a tenant or a role by itself. Pure.
 */
final class Issuers {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");
  private static final int MAX_TEXT_LENGTH = 256;
  private static final int MAX_ISSUERS = 100;
  private static final int MAX_GRANTS = 100;

  private Issuers() {}

  /** Creates or replaces an issuer. */
  static IssuerRecord put(CatalogChange change, CatalogTransaction catalog) {
    IssuerRecord wanted = change.getPutIssuer();
    catalog.describe("issuer.put", "issuer/" + wanted.getName());
    checkArgument(
        NAME.matcher(wanted.getName()).matches(),
        "invalid issuer name: it must be 1 to 32 characters of a-z, 0-9 and -, starting with a letter");
    checkArgument(isHttps(wanted.getUrl()), "'url' must be an https URL without a query");
    requireText("audience", wanted.getAudience());
    checkArgument(
        String.join(" ", wanted.getScopesList()).length() <= MAX_TEXT_LENGTH,
        "'scopes' must have at most 256 characters together");
    requireText("username_claim", wanted.getUsernameClaim());
    checkArgument(wanted.getGrantsCount() <= MAX_GRANTS, "an issuer has 100 grants at most");
    String name = CatalogKeys.issuer(wanted.getName());
    Optional<IssuerRecord> present = catalog.get(name, IssuerRecord.parser());
    checkArgument(
        present.isPresent() || catalog.names(CatalogKeys.ISSUERS, MAX_ISSUERS).size() < MAX_ISSUERS,
        "there can be 100 issuers at most");
    IssuerRecord.Builder next = wanted.toBuilder().clearGrants();
    for (IssuerRecord.Grant grant : wanted.getGrantsList()) {
      next.addGrants(known(grant, catalog));
    }
    next.setCreatedAtMs(present.map(IssuerRecord::getCreatedAtMs).orElse(catalog.nowMs()));
    IssuerRecord record = next.build();
    if (!present.equals(Optional.of(record))) {
      DefinitionTags.require(change, present);
    }
    catalog.put(name, record);
    catalog.detail("url", record.getUrl());
    return record;
  }

  static IssuerRecord delete(CatalogChange change, CatalogTransaction catalog) {
    String name = change.getDeleteIssuer().getName();
    catalog.describe("issuer.delete", "issuer/" + name);
    IssuerRecord present =
        catalog.require(CatalogKeys.issuer(name), IssuerRecord.parser(), "issuer");
    DefinitionTags.require(change, Optional.of(present));
    catalog.delete(CatalogKeys.issuer(name));
    return present;
  }

  /** Fails with ROLE_IN_USE if an issuer grants a tenant's role. */
  static void requireNotGranted(CatalogTransaction catalog, int tenantId, String role) {
    for (IssuerRecord issuer :
        catalog.list(CatalogKeys.ISSUERS, MAX_ISSUERS, IssuerRecord.parser())) {
      for (IssuerRecord.Grant grant : issuer.getGrantsList()) {
        if (grant.getTenantId() == tenantId && grant.getRolesList().contains(role)) {
          throw ErrorCode.ROLE_IN_USE.error(
              "issuer " + issuer.getName() + " grants this role; remove that grant first");
        }
      }
    }
  }

  private static IssuerRecord.Grant known(IssuerRecord.Grant grant, CatalogTransaction catalog) {
    requireText("claim", grant.getClaim());
    requireText("value", grant.getValue());
    int tenantId =
        catalog
            .findTenant(grant.getTenant())
            .map(TenantRecord::getTenantId)
            .orElseThrow(() -> invalid("there is no tenant " + grant.getTenant()));
    checkArgument(grant.getRolesCount() > 0, "a grant needs roles");
    for (String role : grant.getRolesList()) {
      checkArgument(
          UserRoles.exists(catalog, tenantId, role),
          "tenant " + grant.getTenant() + " has no role " + role);
    }
    return grant.toBuilder().setTenantId(tenantId).build();
  }

  private static boolean isHttps(String text) {
    try {
      URI url = new URI(text);
      return text.length() <= MAX_TEXT_LENGTH
          && "https".equals(url.getScheme())
          && url.getHost() != null
          && url.getRawUserInfo() == null
          && url.getRawQuery() == null
          && url.getRawFragment() == null;
    } catch (URISyntaxException none) {
      return false;
    }
  }

  private static void requireText(String name, String value) {
    checkArgument(
        !value.isBlank() && value.length() <= MAX_TEXT_LENGTH,
        "'" + name + "' must have 1 to " + MAX_TEXT_LENGTH + " characters");
  }
}
