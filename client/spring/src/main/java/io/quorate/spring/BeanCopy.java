package io.quorate.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A bean that Spring Cloud rebinds, and a new instance of its class with the values that a restart
 * would give it. A bean from a factory method or with constructor arguments has no copy, because
 * its defaults are unknown, and it may own resources.
 */
record BeanCopy(ConfigurationPropertyName prefix, Object bean, Object copy) {
  private static final Logger log = LoggerFactory.getLogger(BeanCopy.class);

  /**
   * Binds and validates the copies, without committing the change.
   *
   * @throws RejectedChangeException if a copy accepts the current properties, but not the new ones
   */
  static List<BeanCopy> bindAll(ConfigurableApplicationContext context, ConfigChange change) {
    var rebinder = context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
    if (rebinder == null) {
      return List.of();
    }
    Set<String> excluded = rebinder.getNeverRefreshable();
    List<BeanCopy> copies = new ArrayList<>();
    for (String name : rebinder.getBeanNames()) {
      try {
        change.preview(() -> bind(context, name, excluded)).ifPresent(copies::add);
      } catch (RuntimeException | Error e) {
        // A copy lacks injected fields, so only the real bean can judge such a value.
        boolean mayNeedInjection =
            NestedExceptionUtils.getMostSpecificCause(e) instanceof NullPointerException;
        if (!mayNeedInjection && canBind(context, name, excluded)) {
          throw new RejectedChangeException(RejectedChangeException.describe(e));
        }
      }
    }
    return List.copyOf(copies);
  }

  /** A copy fails with any properties if, for example, a setter needs an injected field. */
  private static boolean canBind(
      ConfigurableApplicationContext context, String name, Set<String> excluded) {
    try {
      return bind(context, name, excluded).isPresent();
    } catch (RuntimeException | Error e) {
      log.debug("bean can't be copied error={}", RejectedChangeException.describe(e));
      return false;
    }
  }

  private static Optional<BeanCopy> bind(
      ConfigurableApplicationContext context, String name, Set<String> excluded) {
    var factory = context.getBeanFactory();
    Object singleton = factory.getSingleton(name);
    if (singleton == null
        || !factory.containsBeanDefinition(name)
        || factory.getBeanDefinition(name).getFactoryMethodName() != null) {
      return Optional.empty();
    }
    Object bean =
        Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(singleton), singleton);
    Class<?> type = ClassUtils.getUserClass(bean);
    var annotation =
        AnnotatedElementUtils.findMergedAnnotation(type, ConfigurationProperties.class);
    if (annotation == null
        || excluded.contains(name)
        || excluded.contains(type.getName())
        || !PropertyReset.isJavaBean(type)
        || ownsResources(type)
        || hasStaticState(type)) {
      return Optional.empty();
    }
    Object copy = BeanUtils.instantiateClass(type);
    context
        .getBean(ConfigurationPropertiesBindingPostProcessor.BEAN_NAME, BeanPostProcessor.class)
        .postProcessBeforeInitialization(copy, name);
    return Optional.of(new BeanCopy(ConfigurationPropertyName.of(annotation.prefix()), bean, copy));
  }

  private static boolean ownsResources(Class<?> type) {
    return Stream.of(AutoCloseable.class, DisposableBean.class, Lifecycle.class)
            .anyMatch(owner -> owner.isAssignableFrom(type))
        || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
            .anyMatch(method ->
                AnnotatedElementUtils.isAnnotated(method, "jakarta.annotation.PreDestroy"));
  }

  /** A copy's constructor or setters would write these fields for the whole application. */
  private static boolean hasStaticState(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    ReflectionUtils.doWithFields(type, fields::add, field -> !field.isSynthetic());
    return fields.stream()
        .map(Field::getModifiers)
        .anyMatch(flags -> Modifier.isStatic(flags) && !Modifier.isFinal(flags));
  }

  /** Gives the bean the copy's value of a removed property. */
  void reset(ConfigurationPropertyName property) {
    if (prefix.isAncestorOf(property)) {
      PropertyReset.reset(bean, copy, property.subName(prefix.getNumberOfElements()));
    }
  }
}
