package io.quorate.spring;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.TypeMismatchException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Refreshes beans through Spring Cloud, whose rebinding stops halfway at a wrong value. So a change
 * is first bound to copies of the beans, and is rolled back if the real ones fail because of it.
 * Spring Cloud's own refresher would read all imports again. Runs under the updater's monitor.
 */
final class CloudRefresh implements ChangeApplier {
  private static final Logger log = LoggerFactory.getLogger(CloudRefresh.class);

  private final ConfigurableApplicationContext context;

  /** The failures of the last refresh that no change has caused, such as that of a sealed pool. */
  private volatile Set<String> lastingFailures = Set.of();

  CloudRefresh(ConfigurableApplicationContext context) {
    this.context = context;
  }

  @Override
  public void apply(ConfigChange change) {
    List<BeanCopy> copies = BeanCopy.bindAll(context, change);
    Set<String> failures = refresh(change, copies);
    if (!lastingFailures.containsAll(failures)) {
      rollBack(change.reversed());
      failures.removeAll(lastingFailures);
      if (!failures.isEmpty()) {
        throw new RejectedChangeException(String.join(", ", failures));
      }
      failures = refresh(change, BeanCopy.bindAll(context, change));
    }
    lastingFailures = failures;
  }

  @Override
  public Set<String> lastingFailures() {
    return lastingFailures;
  }

  private void rollBack(ConfigChange undo) {
    undo.commit();
    lastingFailures = refresh(undo, BeanCopy.bindAll(context, undo));
    for (String failure : lastingFailures) {
      log.error(
          "refresh also fails with the previous properties; see spring.cloud.refresh.never-refreshable error={}",
          failure);
    }
  }

  /** Refreshes every bean that allows it, and describes the failures of the others. */
  private Set<String> refresh(ConfigChange change, List<BeanCopy> copies) {
    change.commit();
    Set<String> failures = new TreeSet<>();
    var removed =
        change.removedKeys().stream()
            .map(key -> ConfigurationPropertyName.adapt(key, '.'))
            .toList();
    copies.forEach(copy -> attempt(() -> removed.forEach(copy::reset), failures));
    try {
      context.publishEvent(new EnvironmentChangeEvent(context, change.keys()));
    } catch (Throwable e) {
      logListenerFailure(e);
      rebindEach(failures);
    }
    context.getBeanProvider(RefreshScope.class).ifAvailable(scope -> refreshScope(scope, failures));
    return failures;
  }

  /** An event stops at the first failure, which may be that of an application's listener. */
  private void rebindEach(Set<String> failures) {
    var rebinder = context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
    if (rebinder != null) {
      rebinder.getBeanNames().forEach(name -> attempt(() -> rebinder.rebind(name), failures));
    }
  }

  private void refreshScope(RefreshScope scope, Set<String> failures) {
    try {
      scope.refreshAll();
    } catch (Throwable e) {
      logListenerFailure(e);
    }
    createScopedBeans(failures);
  }

  private static void logListenerFailure(Throwable failure) {
    log.warn("listener of a refresh failed error={}", RejectedChangeException.describe(failure));
  }

  /** An application's code can throw anything, which must not end the folder's updates. */
  private static void attempt(Runnable step, Set<String> failures) {
    try {
      step.run();
    } catch (Throwable e) {
      failures.add(RejectedChangeException.describe(e));
    }
  }

  /** Without this, a wrong value would first show in the requests that use the bean. */
  private void createScopedBeans(Set<String> failures) {
    for (String name : context.getBeanDefinitionNames()) {
      var definition = context.getBeanFactory().getBeanDefinition(name);
      if ("refresh".equals(definition.getScope()) && !definition.isLazyInit()) {
        attempt(() -> createScopedBean(name), failures);
      }
    }
  }

  private void createScopedBean(String name) {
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

  @EventListener(EnvironmentChangeEvent.class)
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void beforeRebinding() {
    context.getBean(EnvironmentUpdater.class).afterReload();
  }
}
