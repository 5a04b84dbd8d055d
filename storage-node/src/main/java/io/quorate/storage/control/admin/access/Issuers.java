package io.quorate.storage.control.admin.access;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.UpdateIssuerRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * External token issuers, whose tokens are exchanged for ours. Staff map claims to roles one by
 * one: no token can name a tenant or a role by itself. Pure.
 */
public final class Issuers {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,31}");
  private static final int MAX_TEXT_LENGTH = 256;
  private static final int MAX_ISSUERS = 100;

  /**
   * Of all issuers together, since every gateway and node holds them. It is the size of the largest
   * record of the catalog. A grant takes 50 to 70.
   */
  static final int MAX_BYTES = Limits.MAX_EARLIER_VALUE_BYTES;

  private Issuers() {}

  /** Creates or replaces an issuer. */
  public static IssuerRecord put(CatalogChange change, CatalogTransaction catalog) {
    IssuerRecord wanted = change.getPutIssuer();
    catalog.describe("issuer.put", "issuer/" + wanted.getName());
    checkArgument(
        NAME.matcher(wanted.getName()).matches(),
        "invalid issuer name: it must be 1 to 32 characters of a-z, 0-9 and -, starting with a letter");
    Optional<IssuerRecord> current =
        catalog.get(CatalogKeys.issuer(wanted.getName()), IssuerRecord.parser());
    IssuerRecord.Builder next = wanted.toBuilder().clearGrants();
    if (wanted.getUsernameClaim().isEmpty()) {
      // Another claim would give blocked users other names.
      next.setUsernameClaim(current.map(IssuerRecord::getUsernameClaim).orElse("sub"));
    }
    wanted.getGrantsList().forEach(grant -> next.addGrants(IssuerGrants.bound(grant, catalog)));
    next.setCreatedAtMs(current.map(IssuerRecord::getCreatedAtMs).orElse(catalog.nowMs()));
    return replace(change, current, next.build(), catalog);
  }

  /** Changes only what the request names. */
  public static IssuerRecord update(CatalogChange change, CatalogTransaction catalog) {
    UpdateIssuerRequest request = change.getUpdateIssuer();
    catalog.describe("issuer.update", "issuer/" + request.getName());
    IssuerRecord current =
        catalog.require(CatalogKeys.issuer(request.getName()), IssuerRecord.parser(), "issuer");
    if (request.getRemoveGrantsCount() > 0) {
      // A grant that another request has removed is then reported as that request's change.
      DefinitionTags.require(change, Optional.of(current));
    }
    IssuerRecord.Builder next =
        current.toBuilder()
            .setUrl(request.hasUrl() ? request.getUrl() : current.getUrl())
            .setAudience(request.hasAudience() ? request.getAudience() : current.getAudience())
            .setUsernameClaim(
                request.hasUsernameClaim()
                    ? request.getUsernameClaim()
                    : current.getUsernameClaim())
            .setSingleSignOn(
                request.hasSingleSignOn() ? request.getSingleSignOn() : current.getSingleSignOn())
            .clearGrants()
            .addAllGrants(IssuerGrants.changed(current, request, catalog));
    if (request.hasScopes()) {
      next.clearScopes().addAllScopes(request.getScopes().getNamesList());
    }
    return replace(change, Optional.of(current), next.build(), catalog);
  }

  public static IssuerRecord delete(CatalogChange change, CatalogTransaction catalog) {
    String name = change.getDeleteIssuer().getName();
    catalog.describe("issuer.delete", "issuer/" + name);
    IssuerRecord current =
        catalog.require(CatalogKeys.issuer(name), IssuerRecord.parser(), "issuer");
    DefinitionTags.require(change, Optional.of(current));
    catalog.delete(CatalogKeys.issuer(name));
    changed(current, IssuerRecord.getDefaultInstance(), catalog);
    return current;
  }

  private static IssuerRecord replace(
      CatalogChange change,
      Optional<IssuerRecord> current,
      IssuerRecord next,
      CatalogTransaction catalog) {
    checkArgument(isHttps(next.getUrl()), "'url' must be an https URL without a query");
    requireText("audience", next.getAudience());
    requireText("username_claim", next.getUsernameClaim());
    checkArgument(
        String.join(" ", next.getScopesList()).length() <= MAX_TEXT_LENGTH,
        "'scopes' must have at most 256 characters together");
    IssuerRecord before = current.orElse(IssuerRecord.getDefaultInstance());
    if (!next.equals(before)) {
      DefinitionTags.require(change, current);
    }
    if (next.getSerializedSize() > before.getSerializedSize()) {
      requireRoom(next, catalog);
    }
    catalog.put(CatalogKeys.issuer(next.getName()), next);
    changed(before, next, catalog);
    return next;
  }

  /** Follows every change. An issuer that does not exist is the default instance. */
  private static void changed(IssuerRecord before, IssuerRecord after, CatalogTransaction catalog) {
    catalog.change("url", before.getUrl(), after.getUrl());
    catalog.change("audience", before.getAudience(), after.getAudience());
    catalog.change("username_claim", before.getUsernameClaim(), after.getUsernameClaim());
    catalog.change("single_sign_on", singleSignOn(before), singleSignOn(after));
    catalog.change(
        "scopes",
        String.join(",", before.getScopesList()),
        String.join(",", after.getScopesList()));
    IssuerGrants.audit(before, after, catalog);
    ExternalRevocations.issuerChanged(before, after, catalog);
  }

  private static String singleSignOn(IssuerRecord issuer) {
    return issuer.getName().isEmpty() ? "" : Boolean.toString(issuer.getSingleSignOn());
  }

  private static void requireRoom(IssuerRecord issuer, CatalogTransaction catalog) {
    List<IssuerRecord> others =
        all(catalog).stream().filter(other -> !other.getName().equals(issuer.getName())).toList();
    checkArgument(others.size() < MAX_ISSUERS, "there can be 100 issuers at most");
    checkArgument(
        others.stream().mapToLong(IssuerRecord::getSerializedSize).sum()
                + issuer.getSerializedSize()
            <= MAX_BYTES,
        "all issuers with their grants can take 1 MiB at most: remove grants that are not needed");
  }

  static List<IssuerRecord> all(CatalogTransaction catalog) {
    return catalog.list(CatalogKeys.ISSUERS, MAX_ISSUERS, IssuerRecord.parser());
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

  static void requireText(String name, String value) {
    if (value.isBlank() || value.length() > MAX_TEXT_LENGTH) {
      throw QuorateException.invalidField(
          name, "must have 1 to " + MAX_TEXT_LENGTH + " characters");
    }
  }
}
