package io.quorate.spring;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Refreshes beans through Spring Cloud, whose rebinding stops halfway at a wrong value. So a change
 * is first bound to copies of the beans, and is rolled back if the real ones still fail. Spring
 * Cloud's own refresher would read all imports again. Runs under the updater's monitor.
 */
final class CloudRefresh implements ChangeApplier {
  private static final Logger log = LoggerFactory.getLogger(CloudRefresh.class);

  private final ConfigurableApplicationContext context;

  CloudRefresh(ConfigurableApplicationContext context) {
    this.context = context;
  }

  @Override
  public void apply(ConfigChange change) {
    List<BeanCopy> copies = BeanCopy.bindAll(context, change);
    try {
      refresh(change, copies);
    } catch (Throwable e) {
      rollBack(change.reversed());
      throw new RejectedChangeException(e);
    }
  }

  private void rollBack(ConfigChange undo) {
    undo.commit();
    try {
      refresh(undo, BeanCopy.bindAll(context, undo));
    } catch (Throwable e) {
      log.error(
          "refresh also fails with the previous properties; see spring.cloud.refresh.never-refreshable error={}",
          RejectedChangeException.describe(e));
    }
  }

  private void refresh(ConfigChange change, List<BeanCopy> copies) {
    change.commit();
    var removed =
        change.removedKeys().stream()
            .map(key -> ConfigurationPropertyName.adapt(key, '.'))
            .toList();
    copies.forEach(copy -> removed.forEach(copy::reset));
    context.publishEvent(new EnvironmentChangeEvent(context, change.keys()));
    context
        .getBeanProvider(RefreshScope.class)
        .ifAvailable(
            scope -> {
              scope.refreshAll();
              createScopedBeans();
            });
  }

  /** Without this, a wrong value would first show in the requests that use the bean. */
  private void createScopedBeans() {
    for (String name : context.getBeanDefinitionNames()) {
      var definition = context.getBeanFactory().getBeanDefinition(name);
      if ("refresh".equals(definition.getScope()) && !definition.isLazyInit()) {
        try {
          context.getBean(name);
        } catch (BeansException e) {
          if (e.contains(BindException.class)
              || e.contains(TypeMismatchException.class)
              || e.contains(IllegalArgumentException.class)) {
            throw e;
          }
          // A failure such as a database's outage says nothing about the change.
          log.warn(
              "bean is not refreshed, retrying at its next use error={}",
              RejectedChangeException.describe(e));
        }
      }
    }
  }

  @EventListener(EnvironmentChangeEvent.class)
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void beforeRebinding() {
    context.getBean(EnvironmentUpdater.class).afterReload();
  }
}
