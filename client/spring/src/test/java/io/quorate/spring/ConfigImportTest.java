package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.cloud.context.refresh.ContextRefresher;

final class ConfigImportTest extends ApplicationFixture {
  @Test
  void profilesOverrideAllPlainFolders() {
    gateway.commit(Map.of("config/application/a", "1", "config/application/b", "1"));
    gateway.commit(Map.of("config/application,prod/b", "2", "config/application,prod/c", "2"));
    gateway.commit(Map.of("config/shop/c", "3", "config/shop/d", "3"));
    gateway.commit(Map.of("config/shop,prod/d", "4", "config/shop,dev/a", "5"));
    start("quorate:", "spring.application.name=shop", "spring.profiles.active=prod");
    assertThat(resolve("${a}${b}${c}${d}")).isEqualTo("1224");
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
  void anOptionalFolderArrivesAfterTheTokenIsRotated() throws Exception {
    Path file = Files.writeString(directory.resolve("token"), "revoked\n");
    gateway.commit(Map.of("shop/a", "1"));
    start(
        "optional:quorate:shop/",
        "quorate.token=",
        "quorate.token-file=" + file,
        "quorate.health.required=true");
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
  void aTestIsNeverConnectedToTheRealCluster() throws IOException {
    Path file =
        Files.writeString(directory.resolve("test.properties"), "quorate.test.enabled=true");
    assertThatThrownBy(() -> start("quorate:shop/,file:" + file)).hasMessageContaining("too late");
  }

  @Test
  void aTestCannotUseTheClusterOfTheShell() {
    variables.putAll(Map.of("QUORATE_URL", gateway.url(), "QUORATE_TOKEN", "secret"));
    assertThatThrownBy(() -> run("spring.config.import=quorate:shop/"))
        .hasMessageContaining("can't use the cluster of QUORATE_URL");
    assertThat(gateway.wasContacted).isFalse();

    start("quorate:shop/");
    assertThat(health()).isEqualTo("UP");
  }

  @Test
  void outsideOfATestTheShellNamesTheCluster() {
    gateway.commit(Map.of("shop/a", "1"));
    variables.putAll(Map.of("QUORATE_URL", gateway.url(), "QUORATE_TOKEN", "secret"));
    CompletableFuture.runAsync(
            () -> run("spring.config.import=quorate:shop/"), Thread.ofPlatform()::start)
        .join();
    assertThat(resolve("${a}")).isEqualTo("1");
  }

  @Test
  void pushedSettingsAreReadAsYaml() {
    gateway.commit(Map.of("shop/admins", "[]", "shop/user", "null", "shop/hosts/0", "a"));
    start("quorate:shop/");
    assertThat(resolve("${admins}|${user}|${hosts[0]}")).isEqualTo("||a");
  }

  @Test
  void anotherOrderOfProfilesFailsTheStart() {
    assertThatThrownBy(() -> start("quorate:shop/", "quorate.config.profiles-last=false"))
        .hasMessageContaining("profiles always come last");
    start("quorate:shop/", "quorate.config.profiles-last=true");
  }

  @Test
  void theTestsRunUnderTheIntendedSpringBoot() {
    assertThat(SpringBootVersion.getVersion()).startsWith(System.getProperty("boot.major", "3"));
  }

  @Test
  void aFailedHealthCheckLeavesTheApplicationInService() {
    start("quorate:shop/");
    gateway.token = "another";
    assertThat(healthWithDetails()).startsWith("STALE").contains("unknown token");
  }

  @Test
  void aForbiddenFolderOfAProfileNamesTheMissingRight() {
    gateway.readable = "shop/";
    assertThatThrownBy(() -> start("quorate:shop/", "spring.profiles.active=prod"))
        .hasMessageContaining("--add --read 'shop,prod/'")
        .hasMessageNotContaining("optional");
  }

  @Test
  void anIssuersTokenIsExchangedAndReadAgain() throws IOException {
    Path file = Files.writeString(directory.resolve("jwt"), "a.e30.first");
    gateway.token = "acme:a.e30.first";
    gateway.commit(Map.of("shop/a", "1"));
    start(
        "quorate:shop/",
        "quorate.token=",
        "quorate.issuer-token-file=" + file,
        "quorate.tenant=acme",
        "quorate.config.watch.enabled=false");
    assertThat(resolve("${a} ") + health()).isEqualTo("1 UP");
    Files.writeString(file, "a.e30.second");
    gateway.token = "acme:a.e30.second";
    assertThat(health()).isEqualTo("UP");
  }

  @Test
  void aTokenMustBeOfTheNamedTenant() {
    assertThatThrownBy(() -> start("quorate:shop/", "quorate.tenant=staging"))
        .hasStackTraceContaining("the token is for tenant production, not for staging");
    start("quorate:shop/", "quorate.tenant=production");
  }

  @Test
  void aTokenWinsOverAnIssuersToken() {
    start("quorate:shop/", "quorate.issuer-token-file=" + directory.resolve("absent"));
    assertThat(health()).isEqualTo("UP");
  }
}
