package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;

final class BeanRefreshTest extends ApplicationFixture {
  @ConfigurationProperties("db")
  public static final class Database implements InitializingBean {
    final List<String> hostsSeen = new CopyOnWriteArrayList<>();
    final Map<String, String> routes = new TreeMap<>(Map.of("built-in", "x"));
    final Pool readPool = new Pool();
    List<String> admins = List.of();
    String host;
    int port = 80;

    public void setHost(String host) {
      this.host = host.strip();
      hostsSeen.add(host);
    }

    public void setPort(int port) {
      this.port = port;
    }

    public void setAdmins(List<String> admins) {
      this.admins = admins;
    }

    public Map<String, String> getRoutes() {
      return routes;
    }

    public Pool getReadPool() {
      return readPool;
    }

    @Override
    public void afterPropertiesSet() {
      if (port < 0) {
        throw new IllegalStateException("negative port " + port);
      }
    }
  }

  @EnableConfigurationProperties(Database.class)
  static final class WithDatabase {
    @Bean
    @RefreshScope
    Supplier<Integer> limit(@Value("${limit:1}") int limit) {
      return () -> limit;
    }
  }

  private Database startWith(Map<String, String> keys, String... properties) {
    beans.add(WithDatabase.class);
    gateway.commit(keys);
    start("quorate:base/;shop/", properties);
    return context.getBean(Database.class);
  }

  private void commitRejected(Map<String, String> keys) throws InterruptedException {
    gateway.commit(keys);
    await(() -> health().equals("STALE"));
  }

  @Test
  void aWrongValueReachesNoBeanUntilItIsCorrected() throws InterruptedException {
    Database database = startWith(Map.of("shop/db/host", "old"));
    commitRejected(Map.of("shop/db/host", "new", "shop/db/port", "8o"));
    assertThat(database.hostsSeen).containsExactly("old");
    assertThat(resolve("${db.host}")).isEqualTo("old");
    assertThat(healthWithDetails()).contains("db.port").doesNotContain("8o");
    gateway.commit(Map.of("shop/db/port", "81"));
    assertThat(nextChange()).containsExactly("db.host", "db.port");
    assertThat(database.host + " " + health()).isEqualTo("new UP");
  }

  @Test
  void aFailedInitializationIsRolledBackAndAnUndoClearsIt() throws InterruptedException {
    Database database = startWith(Map.of("shop/db/host", "old"));
    commitRejected(Map.of("shop/db/host", "new", "shop/db/port", "-1"));
    assertThat(database.host + database.port + resolve("${db.host}")).isEqualTo("old80old");
    gateway.commit(Map.of("shop/db/host", "old"), "shop/db/port");
    await(() -> health().equals("UP"));
    assertThat(context.getBean(Shop.class).changes).isEmpty();
  }

  @Test
  void aScopedBeanKeepsWorking() throws InterruptedException {
    startWith(Map.of("shop/limit", "5"));
    commitRejected(Map.of("shop/limit", "many"));
    assertThat(context.getBean("limit", Supplier.class).get()).isEqualTo(5);
  }

  @Test
  void aRejectedFolderBlocksNoOtherAndCanBeCompletedByIt() throws InterruptedException {
    Database database = startWith(Map.of());
    commitRejected(Map.of("shop/db/port", "${shared}"));
    gateway.commit(Map.of("base/other", "1"));
    assertThat(nextChange()).containsExactly("other");
    gateway.commit(Map.of("base/shared", "81"));
    await(() -> health().equals("UP"));
    assertThat(database.port).isEqualTo(81);
  }

  @Test
  void foldersThatNeedEachOtherAreAppliedTogether() throws InterruptedException {
    Database database = startWith(Map.of());
    commitRejected(Map.of("shop/db/port", "${a}", "shop/b", "2"));
    gateway.commit(Map.of("base/pool/size", "${b}", "base/a", "81"));
    await(() -> health().equals("UP"));
    assertThat(database.port).isEqualTo(81);
  }

  @Test
  void aManualRefreshAppliesNoWrongValue() {
    Database database =
        startWith(Map.of("shop/db/host", "old"), "quorate.config.watch.enabled=false");
    gateway.commit(Map.of("shop/db/host", "new", "shop/db/port", "8o"));
    context.getBean(ContextRefresher.class).refresh();
    assertThat(database.host + " " + health()).isEqualTo("old STALE");
  }

  @Test
  void deletedKeysLeaveTheBean() throws InterruptedException {
    Map<String, String> keys = new HashMap<>();
    Stream.of("host", "port", "admins/0", "routes/b", "read-pool/size")
        .forEach(name -> keys.put("shop/db/" + name, "7"));
    gateway.commit(Map.of("base/db/routes/a", "y"));
    Database database = startWith(keys);
    gateway.commit(Map.of(), keys.keySet().toArray(String[]::new));
    assertThat(nextChange()).hasSize(5);
    assertThat(database.host).isNull();
    assertThat(database.port).isEqualTo(80);
    assertThat(database.admins).isEmpty();
    assertThat(database.routes).containsOnlyKeys("a", "built-in");
    assertThat(database.readPool.size).isZero();
  }
}
