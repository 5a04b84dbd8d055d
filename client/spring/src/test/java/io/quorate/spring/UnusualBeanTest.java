package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ApplicationListener;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/** Beans that can't be copied or rebound must not keep valid changes from an application. */
final class UnusualBeanTest extends ApplicationFixture {
  @ConfigurationProperties("sealed")
  static final class Sealed implements InitializingBean {
    boolean isStarted;

    @Override
    public void afterPropertiesSet() {
      if (isStarted) {
        throw new IllegalStateException("the pool has started");
      }
      isStarted = true;
    }
  }

  @Order(0)
  static final class FailingListener implements ApplicationListener<EnvironmentChangeEvent> {
    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
      throw new IllegalStateException("the mail server is down");
    }
  }

  @ConfigurationProperties("injected")
  public static final class Injected {
    @Autowired Environment environment;
    String value;

    public void setName(String name) {
      value = environment.getProperty(name);
    }
  }

  @ConfigurationProperties("global")
  public static final class Global {
    static volatile Global instance;

    public void setName(String name) {
      instance = this;
    }
  }

  @ConfigurationProperties("connection")
  static final class Connection implements AutoCloseable {
    static final AtomicInteger OPENED = new AtomicInteger();

    Connection() {
      OPENED.incrementAndGet();
    }

    @Override
    public void close() {}
  }

  private void startAndChange(Class<?> bean, Map<String, String> keys) throws InterruptedException {
    beans.add(bean);
    start("quorate:shop/");
    gateway.commit(keys);
    assertThat(nextChange()).hasSize(keys.size());
  }

  @Test
  void aBeanThatNeverRebindsBlocksNoChangeAndHidesNoWrongValue() throws InterruptedException {
    beans.add(BeanRefreshTest.WithDatabase.class);
    startAndChange(Sealed.class, Map.of("shop/pool/size", "2", "shop/limit", "3"));
    assertThat(context.getBean(Pool.class).size).isEqualTo(2);
    assertThat(context.getBean("limit", Supplier.class).get()).isEqualTo(3);
    assertThat(healthWithDetails()).startsWith("STALE").contains("Sealed");

    gateway.commit(Map.of("shop/pool/size", "4", "shop/db/port", "-1"));
    await(() -> healthWithDetails().contains("the change is not applied"));
    assertThat(context.getBean(Pool.class).size).isEqualTo(2);
  }

  @Test
  void aFailingListenerBlocksNoChange() throws InterruptedException {
    startAndChange(FailingListener.class, Map.of("shop/pool/size", "2"));
    assertThat(context.getBean(Pool.class).size + " " + health()).isEqualTo("2 UP");
  }

  @Test
  void aNewKeyReachesASetterThatNeedsAnInjectedField() throws InterruptedException {
    startAndChange(Injected.class, Map.of("shop/injected/name", "a", "shop/a", "1"));
    assertThat(context.getBean(Injected.class).value).isEqualTo("1");
  }

  @Test
  void aRejectedChangeLeavesStaticFieldsAlone() throws InterruptedException {
    startAndChange(Global.class, Map.of("shop/global/name", "a"));
    gateway.commit(Map.of("shop/pool/size", "many"));
    await(() -> health().equals("STALE"));
    assertThat(Global.instance).isSameAs(context.getBean(Global.class));
    assertThat(BeanCopy.bindAll(context, new ConfigChange(Map.of(), Map.of())))
        .noneMatch(copy -> copy.bean() instanceof Global);
  }

  @Test
  void aBeanWithResourcesIsNotCopied() throws InterruptedException {
    Connection.OPENED.set(0);
    startAndChange(Connection.class, Map.of("shop/a", "1"));
    int afterChange = Connection.OPENED.getAndSet(0);
    // Newer versions of Spring Cloud create an instance of their own to rebind a bean.
    context.getBean(ConfigurationPropertiesRebinder.class).rebind();
    assertThat(afterChange).isEqualTo(1 + Connection.OPENED.get());
  }
}
