package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import java.util.Map;
import org.jasypt.encryption.StringEncryptor;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

final class WrappedSourceTest extends ApplicationFixture {
  @EnableEncryptableProperties
  static final class WithJasypt {}

  static final class WithReplacedSource {
    @Bean
    static BeanFactoryPostProcessor replace(ConfigurableEnvironment environment) {
      var copy = new MapPropertySource("quorate:shop/", Map.of());
      return factory -> environment.getPropertySources().replace(copy.getName(), copy);
    }

    private WithReplacedSource() {}
  }

  @Test
  void changesAreDecryptedBeforeAndAfterAManualRefresh() throws InterruptedException {
    beans.add(WithJasypt.class);
    start("quorate:shop/", "jasypt.encryptor.password=test");
    for (int size = 1; size <= 2; size++) {
      String encrypted = context.getBean(StringEncryptor.class).encrypt(Integer.toString(size));
      gateway.commit(Map.of("shop/pool/size", "ENC(" + encrypted + ")"));
      assertThat(nextChange()).containsExactly("pool.size");
      assertThat(context.getBean(Pool.class).size).isEqualTo(size);
      context.getBean(ContextRefresher.class).refresh();
    }
  }

  @Test
  void aSourceThatCannotBeUpdatedIsReported() {
    beans.add(WithReplacedSource.class);
    start("quorate:shop/");
    assertThat(healthWithDetails()).startsWith("STALE").contains("another library");
  }
}
