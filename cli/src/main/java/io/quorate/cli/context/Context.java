package io.quorate.cli.context;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.cli.Shell;
import io.quorate.client.Tokens;
import io.quorate.model.access.ExternalAccess;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A saved session in {@code contexts.json}: gateway, user and tokens.
 *
 * @param ca the CA bundle that verifies the server's certificate; null for the JDK's trust store
 * @param accessToken null after a logout
 * @param issuerTokenFile the file whose token each command exchanges, in place of saved tokens
 */
record Context(
    String name,
    String url,
    @Nullable String ca,
    String tenant,
    String username,
    @Nullable String accessToken,
    @Nullable String refreshToken,
    @Nullable String expiresAt,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String issuerTokenFile) {
  static final String STAFF_TENANT = "system";

  Context {
    Objects.requireNonNull(name);
    var _ = expiresAt == null ? null : Instant.parse(expiresAt);
  }

  static Context signedOut(
      String name, String url, @Nullable String ca, String tenant, String username) {
    return new Context(name, url, ca, tenant, username, null, null, null, null);
  }

  boolean hasCredentials() {
    return accessToken != null || issuerTokenFile != null;
  }

  boolean staff() {
    return STAFF_TENANT.equals(tenant);
  }

  @Nullable Tokens tokens() {
    Instant expires = expiresAt == null ? null : Instant.parse(expiresAt);
    return accessToken == null ? null : new Tokens(accessToken, refreshToken, expires);
  }

  /** The command that signs this context in again. */
  String loginCommand() {
    String credentials;
    if (issuerTokenFile != null) {
      credentials =
          "--issuer-token-file %s --tenant %s".formatted(Shell.quoted(issuerTokenFile), tenant);
    } else if (refreshToken != null && refreshToken.startsWith("qk_")) {
      credentials = "--api-key-file FILE";
    } else if (ExternalAccess.isUser(username)) {
      credentials =
          "--sso --issuer %s --tenant %s".formatted(ExternalAccess.issuerOf(username), tenant);
    } else {
      credentials = "--tenant %s --user %s".formatted(tenant, username);
    }
    return "quorate login %s %s%s%s"
        .formatted(
            url,
            credentials,
            ca == null ? "" : " --ca " + Shell.quoted(ca),
            name.equals(defaultName(tenant, url)) ? "" : " --context " + Shell.quoted(name));
  }

  static String defaultName(String tenant, String url) {
    return tenant + "@" + URI.create(url).getAuthority();
  }

  Context withTokens(Tokens tokens) {
    Instant expires = tokens.expiresAt();
    return new Context(
        name,
        url,
        ca,
        tenant,
        username,
        tokens.accessToken(),
        tokens.refreshToken(),
        expires == null ? null : expires.toString(),
        null);
  }

  Context withIssuerTokenFile(Path file) {
    // Links stay unresolved, because a kubelet rotates the token by changing one.
    return new Context(
        name, url, ca, tenant, username, null, null, null, file.toAbsolutePath().toString());
  }

  Context withUrl(String next) {
    return new Context(
        name, next, ca, tenant, username, accessToken, refreshToken, expiresAt, issuerTokenFile);
  }

  Context withoutTokens() {
    return signedOut(name, url, ca, tenant, username);
  }
}
