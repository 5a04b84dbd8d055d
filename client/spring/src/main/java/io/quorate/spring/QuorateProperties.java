package io.quorate.spring;

import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.Tokens;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The properties below {@code quorate}. Not a bean, so Actuator does not list the token. */
record QuorateProperties(
    @DefaultValue List<URI> url,
    @DefaultValue("") String token,
    @DefaultValue("") String tokenFile,
    @DefaultValue("") String issuerTokenFile,
    @DefaultValue("") String tenant,
    @DefaultValue("") String ca,
    @DefaultValue("10s") Duration timeout,
    @DefaultValue ConfigSettings config,
    @DefaultValue HealthSettings health,
    @DefaultValue TestSettings test) {

  record ConfigSettings(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("yaml-keys") ConfigFormat format,
      @DefaultValue("data") String dataKey,
      @DefaultValue(",") String profileSeparator,
      @DefaultValue("config") String prefix,
      @DefaultValue("application") String defaultContext,
      @Nullable String name,
      @DefaultValue WatchSettings watch) {}

  record WatchSettings(@DefaultValue("true") boolean enabled) {}

  record HealthSettings(
      @Nullable String prefix,
      @DefaultValue("3s") Duration timeout,
      @DefaultValue("false") boolean required) {}

  record TestSettings(
      @DefaultValue("false") boolean enabled, @DefaultValue Map<String, String> keys) {}

  static QuorateProperties bind(Binder binder) {
    QuorateProperties properties = binder.bindOrCreate("quorate", QuorateProperties.class);
    if (properties.test().enabled()
        && !binder.bind(TestTenantListener.STARTED, Boolean.class).isBound()) {
      // Otherwise the test would run against the application's real cluster.
      throw new IllegalStateException(
          "quorate.test.enabled is set too late; set it in the properties of @SpringBootTest");
    }
    if (!binder.bind("quorate.config.profiles-last", Boolean.class).orElse(true)) {
      throw new IllegalStateException(
          "quorate.config.profiles-last=false is not supported, because profiles always come last; remove it");
    }
    return properties;
  }

  boolean hasConnectionOf(QuorateProperties other) {
    return url.equals(other.url) && identity().equals(other.identity());
  }

  private List<String> identity() {
    return token.isBlank() ? List.of(tokenFile, issuerTokenFile, tenant) : List.of(token, tenant);
  }

  /** Sends no request, so it succeeds while the cluster is unreachable. */
  QuorateClient newClient() {
    QuorateClient.Builder builder =
        QuorateClient.builder(url).timeout(timeout).userAgent("quorate-spring-boot");
    if (!token.isBlank()) {
      builder.tokens(TokenStore.of(Tokens.of(token.strip())));
    } else if (!tokenFile.isBlank()) {
      builder.tokens(new RotatingTokenFile(Path.of(tokenFile)));
    } else if (!issuerTokenFile.isBlank()) {
      builder.issuerTokenFile(Path.of(issuerTokenFile), tenant.isBlank() ? "default" : tenant);
    }
    if (!tenant.isBlank()) {
      builder.requireTenant(tenant);
    }
    if (!ca.isBlank()) {
      builder.ca(Path.of(ca));
    }
    return builder.build();
  }

  /** Omits the token, to keep it out of logs. */
  @Override
  public String toString() {
    return "QuorateProperties[url=" + url + "]";
  }
}
