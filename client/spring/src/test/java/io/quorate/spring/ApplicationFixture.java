package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ReflectionUtils;

/** An application at a fake gateway. It uses only types that Spring Boot 3 and 4 share. */
abstract class ApplicationFixture {
  private static final String SHELL = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

  final Map<String, Object> variables = new HashMap<>();
  final ConfigGateway gateway = new ConfigGateway();
  final List<Class<?>> beans = new ArrayList<>(List.of(Shop.class));
  @TempDir Path directory;
  ConfigurableApplicationContext context;

  @ImportAutoConfiguration({
    QuorateAutoConfiguration.class,
    Boot3HealthAutoConfiguration.class,
    Boot4HealthAutoConfiguration.class,
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  @EnableConfigurationProperties(Pool.class)
  static final class Shop {
    final BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();

    @EventListener
    void changed(QuorateConfigChangedEvent event) {
      changes.add(event.getKeys());
    }
  }

  @ConfigurationProperties("pool")
  public static final class Pool {
    volatile int size;

    public void setSize(int size) {
      this.size = size;
    }
  }

  @AfterEach
  void noWatchOutlivesTheApplication() throws InterruptedException {
    try (gateway) {
      if (context != null) {
        context.close();
      }
      await(() ->
          Thread.getAllStackTraces().keySet().stream()
              .noneMatch(thread -> thread.getName().matches("quorate-(config|live-map)")));
    }
  }

  void start(String location, String... properties) {
    Map<String, String> all = new HashMap<>();
    all.put("spring.config.import", location);
    all.put("quorate.url", gateway.url());
    all.put("quorate.token", "secret");
    Stream.of(properties)
        .map(text -> text.split("=", 2))
        .forEach(pair -> all.put(pair[0], pair[1]));
    run(all.entrySet().stream().map(Object::toString).toArray(String[]::new));
  }

  /** Starts with the files in the directory, and with {@link #variables} instead of the shell's. */
  void run(String... properties) {
    var environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(SHELL, new SystemEnvironmentPropertySource(SHELL, variables));
    var application = new SpringApplication(beans.toArray(Class<?>[]::new));
    application.setEnvironment(environment);
    application.setDefaultProperties(
        Map.of(
            "spring.config.location",
            "optional:file:" + directory + "/",
            "spring.main.banner-mode",
            "off",
            "quorate.timeout",
            "1m",
            "quorate.health.timeout",
            "1m"));
    context =
        application.run(Stream.of(properties).map(text -> "--" + text).toArray(String[]::new));
  }

  String resolve(String text) {
    return context.getEnvironment().resolvePlaceholders(text);
  }

  String health() {
    return healthWithDetails().split(" ", 2)[0];
  }

  String healthWithDetails() {
    Object indicator = context.getBean("quorateHealthIndicator");
    Method health = ReflectionUtils.findMethod(indicator.getClass().getInterfaces()[0], "health");
    return String.valueOf(ReflectionUtils.invokeMethod(health, indicator));
  }

  Set<String> nextChange() throws InterruptedException {
    return context.getBean(Shop.class).changes.poll(1, TimeUnit.MINUTES);
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (!condition.getAsBoolean()) {
      assertThat(deadline - System.nanoTime()).isPositive();
      Thread.sleep(10);
    }
  }
}
