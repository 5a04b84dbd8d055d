package io.quorate.spring;

import io.quorate.client.QuorateClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** The health indicator, with the types of Spring Boot 4. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnSingleCandidate(QuorateClient.class)
@ConditionalOnExpression(
    "${management.health.quorate.enabled:${management.health.defaults.enabled:true}}")
public final class Boot4HealthAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean(name = "quorateHealthIndicator")
  HealthIndicator quorateHealthIndicator(
      QuorateClient client, EnvironmentUpdater updater, Environment environment) {
    ClusterProbe probe = new ClusterProbe(client, updater, environment);
    return () -> {
      var result = probe.check();
      return Health.status(result.status()).withDetails(result.details()).build();
    };
  }
}
