package io.quorate.spring;

import io.quorate.client.QuorateClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The client, and the beans that keep imported properties current. */
@AutoConfiguration
public final class QuorateAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  @Conditional(HasUrl.class)
  QuorateClient quorateClient(Environment environment) {
    return QuorateProperties.bind(Binder.get(environment)).newClient();
  }

  @Bean
  EnvironmentUpdater quorateEnvironmentUpdater(
      ConfigurableApplicationContext context, ObjectProvider<ChangeApplier> applier) {
    return new EnvironmentUpdater(context, applier.getIfAvailable(() -> ConfigChange::commit));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(RefreshScope.class)
  static final class WithSpringCloud {
    @Bean
    CloudRefresh quorateCloudRefresh(ConfigurableApplicationContext context) {
      return new CloudRefresh(context);
    }
  }

  /** A condition on the property's name would miss a list in YAML. */
  static final class HasUrl implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !QuorateProperties.bind(Binder.get(context.getEnvironment())).url().isEmpty();
    }
  }
}
