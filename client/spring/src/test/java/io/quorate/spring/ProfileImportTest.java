package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProfileImportTest extends ApplicationFixture {
  @Test
  void aProfileWithItsOwnConnectionNeverContactsTheOtherCluster() throws IOException {
    try (ConfigGateway development = new ConfigGateway()) {
      gateway.commit(Map.of("shop/database", "production"));
      write("application", importing("quorate:shop/", development));
      write("application-prod", importing("quorate:${spring.application.name}/", gateway));
      runProd();
      assertThat(resolve("${database}")).isEqualTo("production");
      assertThat(development.wasContacted).isFalse();
      assertThat(context.getBean(EnvironmentUpdater.class).prefixesWithOtherConnection()).isEmpty();
    }
  }

  @Test
  void aProfileThatChangesTheTokenWithoutTheImportIsNoticed() throws IOException {
    write("application", importing("quorate:shop/", gateway));
    write("application-prod", "quorate.token=another");
    runProd();
    assertThat(context.getBean(EnvironmentUpdater.class).prefixesWithOtherConnection())
        .containsExactlyInAnyOrder("shop/", "shop,prod/");
  }

  @Test
  void onlyTheProfileNeedsAUrl() throws IOException {
    gateway.commit(Map.of("shop/a", "1"));
    write("application", "spring.config.import=quorate:shop/");
    write("application-prod", importing("quorate:base;shop", gateway));
    runProd();
    assertThat(resolve("${a}")).isEqualTo("1");
  }

  @Test
  void aSecondConnectionThatComesTooLateFailsTheStart() throws IOException {
    write("application", importing("quorate:shop/", gateway));
    write("application-prod", "spring.config.import=other.properties");
    write("other", importing("quorate:shop/", gateway) + "quorate.token=another");
    assertThatThrownBy(this::runProd).hasMessageContaining("twice with different URLs or tokens");
  }

  @ParameterizedTest
  @ValueSource(strings = {"yaml-keys", "files"})
  void aProfileInTheStoreOverridesTheProfilesFile(String format) throws IOException {
    gateway.commit(Map.of("config/shop,prod/a", "store", "config/shop-prod.yml", "a: store"));
    gateway.commit(Map.of("config/shop/b", "shop", "config/shop/c", "shop"));
    gateway.commit(Map.of("config/shop.yml", "{b: shop, c: shop}"));
    gateway.commit(
        Map.of("config/application,prod/c", "shared", "config/application-prod.yml", "c: shared"));
    write("application", importing("quorate:", gateway) + "quorate.config.format=" + format);
    write("application-prod", "a=jar\nb=jar");
    runProd();
    assertThat(resolve("${a} ${b} ${c}")).isEqualTo("store jar shared");
  }

  @Test
  void theProfileOfAnEarlierImportOverridesALaterImport() throws IOException {
    gateway.commit(Map.of("base,prod/a", "base", "shop/a", "shop"));
    write("application", importing("quorate:base/,quorate:shop/", gateway));
    runProd();
    assertThat(resolve("${a}")).isEqualTo("base");
  }

  private void runProd() {
    run("spring.application.name=shop", "spring.profiles.active=prod");
  }

  private static String importing(String location, ConfigGateway from) {
    return "spring.config.import=%s\nquorate.url=%s\nquorate.token=secret\n"
        .formatted(location, from.url());
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(directory.resolve(name + ".properties"), text);
  }
}
