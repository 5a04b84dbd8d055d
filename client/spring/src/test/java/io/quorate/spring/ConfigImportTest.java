package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

final class ConfigImportTest {
  private final ConfigGateway gateway;
  private ConfigurableApplicationContext context;

  @ImportAutoConfiguration({
    QuorateAutoConfiguration.class,
    Boot3HealthAutoConfiguration.class,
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

  ConfigImportTest() throws IOException {
    gateway = new ConfigGateway();
  }

  @AfterEach
  void noWatchOutlivesTheApplication() throws InterruptedException {
    try (gateway) {
      if (context != null) {
        context.close();
      }
      await(
          () ->
              Thread.getAllStackTraces().keySet().stream()
                  .noneMatch(thread -> thread.getName().matches("quorate-(config|live-map)")));
    }
  }

  @Test
  void profilesAndTheApplicationsOwnFolderOverrideTheSharedOne() {
    gateway.commit(Map.of("config/application/a", "1", "config/application/b", "1"));
    gateway.commit(Map.of("config/application,prod/b", "2", "config/application,prod/c", "2"));
    gateway.commit(Map.of("config/shop/c", "3", "config/shop/d", "3"));
    gateway.commit(Map.of("config/shop,prod/d", "4", "config/shop,dev/a", "5"));
    start("quorate:", "spring.application.name=shop", "spring.profiles.active=prod");
    assertThat(resolve("${a}${b}${c}${d}")).isEqualTo("1234");
  }

  @Test
  void aTransactionIsOneEventAfterTheRebinding() throws InterruptedException {
    gateway.commit(Map.of("shop/same", "x", "shop/pool/size", "1"));
    start("quorate:base;shop/");
    gateway.commit(Map.of("shop/a", "2", "shop/pool/size", "3"));
    assertThat(nextChange()).containsExactly("a", "pool.size");
    assertThat(context.getBean(Pool.class).size).isEqualTo(3);
  }

  @Test
  void anInvalidDocumentKeepsThePropertiesUntilItIsCorrected() throws InterruptedException {
    gateway.commit(Map.of("shop/data", "a: 1"));
    start("quorate:shop/", "quorate.config.format=yaml");
    gateway.commit(Map.of("shop/data", "a: [2"));
    await(() -> health().equals("STALE"));
    assertThat(resolve("${a}")).isEqualTo("1");
    gateway.commit(Map.of("shop/data", "b: 3"));
    assertThat(nextChange()).containsExactly("a", "b");
    assertThat(resolve("${a:none} ${b}")).isEqualTo("none 3");
    assertThat(health()).isEqualTo("UP");
  }

  @Test
  void anOptionalFolderArrivesAfterTheTokenIsRotated(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("token"), "revoked\n");
    gateway.commit(Map.of("shop/a", "1"));
    start("optional:quorate:shop/", "quorate.token=", "quorate.token-file=" + file);
    assertThat(health()).isEqualTo("DOWN");
    Files.writeString(file, "secret\n");
    assertThat(nextChange()).containsExactly("a");
  }

  @Test
  void aManualRefreshReloadsButLosesNothingInAnOutage() {
    start("optional:quorate:shop/", "quorate.config.watch.enabled=false");
    gateway.commit(Map.of("shop/pool/size", "7"));
    assertThat(context.getBean(ContextRefresher.class).refresh()).contains("pool.size");
    gateway.token = "another";
    context.getBean(ContextRefresher.class).refresh();
    assertThat(resolve("${pool.size}")).isEqualTo("7");
  }

  @Test
  void aFailedStartSaysWhy() {
    assertThatThrownBy(() -> start("quorate:shop/", "quorate.token=x"))
        .hasMessageContainingAll("quorate:shop/", "unknown token");
    assertThatThrownBy(() -> start("quorate:shop/", "quorate.url="))
        .hasMessageContaining("set quorate.url");
    gateway.commit(Map.of("shop/pool/size", "many"));
    assertThatThrownBy(() -> start("quorate:shop/")).hasStackTraceContaining("pool.size");
  }

  @Test
  void aDisabledImportNeedsNoCluster() {
    start("quorate:shop/", "quorate.url=", "quorate.config.enabled=false");
    assertThat(context.getBeansOfType(QuorateClient.class)).isEmpty();
  }

  @Test
  void aTestIsNeverConnectedToTheRealCluster(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(directory.resolve("test.properties"), "quorate.test.enabled=true");
    assertThatThrownBy(() -> start("quorate:shop/,file:" + file)).hasMessageContaining("too late");
  }

  /** Uses arguments, which override any variables of the shell that runs the test. */
  private void start(String location, String... properties) {
    Map<String, String> all = new HashMap<>();
    all.put("spring.config.import", location);
    all.put("spring.main.banner-mode", "off");
    all.put("quorate.url", gateway.url());
    all.put("quorate.token", "secret");
    all.put("quorate.timeout", "1m");
    all.put("quorate.health.timeout", "1m");
    Stream.of(properties)
        .map(text -> text.split("=", 2))
        .forEach(pair -> all.put(pair[0], pair[1]));
    context =
        SpringApplication.run(
            Shop.class, all.entrySet().stream().map(entry -> "--" + entry).toArray(String[]::new));
  }

  private String resolve(String text) {
    return context.getEnvironment().resolvePlaceholders(text);
  }

  private String health() {
    return context.getBean(HealthIndicator.class).health().getStatus().getCode();
  }

  private Set<String> nextChange() throws InterruptedException {
    return context.getBean(Shop.class).changes.poll(1, TimeUnit.MINUTES);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (!condition.getAsBoolean()) {
      assertThat(deadline - System.nanoTime()).isPositive();
      Thread.sleep(10);
    }
  }
}
