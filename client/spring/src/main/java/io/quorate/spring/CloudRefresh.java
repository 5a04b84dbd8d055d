package io.quorate.spring;

import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Refreshes beans through Spring Cloud. Its own refresher would read all imports again, and find no
 * difference from the updated environment.
 */
final class CloudRefresh {
  private final ApplicationContext context;
  private final EnvironmentUpdater updater;

  CloudRefresh(ApplicationContext context, EnvironmentUpdater updater) {
    this.context = context;
    this.updater = updater;
  }

  @EventListener
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void refreshBeans(QuorateConfigChangedEvent event) {
    context.publishEvent(new EnvironmentChangeEvent(context, event.getKeys()));
    context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
  }

  @EventListener(EnvironmentChangeEvent.class)
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void beforeRebinding() {
    updater.afterReload();
  }
}
