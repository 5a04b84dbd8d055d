package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.junit.QuorateServer;
import io.quorate.junit.TestTenant;
import io.quorate.spring.QuorateProperties.TestSettings;
import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Connects an application with {@code quorate.test.enabled} to a new tenant on a throwaway server.
 * It runs before the imports, for which the dynamic properties of Spring's tests come too late. Any
 * other test fails if it would connect to the cluster that the shell names.
 */
final class TestTenantListener
    implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  /** The property that says that the URL and the token are those of a test's tenant. */
  static final String STARTED = "quorate.test.started";

  @Override
  public int getOrder() {
    // Spring's tests set their properties first, and the imports are read at an offset of 10.
    return HIGHEST_PRECEDENCE + 9;
  }

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    var environment = event.getEnvironment();
    TestSettings settings =
        Binder.get(environment).bindOrCreate("quorate.test", TestSettings.class);
    if (environment.containsProperty(STARTED)) {
      return;
    }
    if (!settings.enabled()) {
      if (isUrlFromShell(environment) && isCalledByJunit()) {
        throw new IllegalStateException(
            "a test can't use the cluster of QUORATE_URL; set quorate.test.enabled=true or quorate.url in the properties of @SpringBootTest");
      }
      return;
    }
    if (!ClassUtils.isPresent("io.quorate.junit.QuorateServer", getClass().getClassLoader())) {
      throw new IllegalStateException(
          "quorate.test.enabled needs the test dependency io.quorate:quorate-junit");
    }
    TestTenant tenant = QuorateServer.shared().newTenant();
    for (var key : settings.keys().entrySet()) {
      tenant.client().kv().put(key.getKey(), key.getValue().getBytes(UTF_8));
    }
    Map<String, Object> properties = new HashMap<>();
    properties.put("quorate.url", tenant.url().toString());
    properties.put("quorate.token", tenant.token());
    properties.put("quorate.tenant", "");
    properties.put("quorate.ca", "");
    properties.put(STARTED, true);
    environment.getPropertySources().addFirst(new MapPropertySource("quorateTest", properties));
  }

  private static boolean isUrlFromShell(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .filter(
            source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
        .filter(source -> source.containsProperty("quorate.url"))
        .limit(1)
        .anyMatch(SystemEnvironmentPropertySource.class::isInstance);
  }

  private static boolean isCalledByJunit() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("org.junit.")));
  }
}
