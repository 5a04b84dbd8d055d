package io.quorate.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Takes a removed property out of a bean, which Spring's binder never does. It changes only the
 * field with the property's name, and keeps nested beans, to which others may refer.
 */
final class PropertyReset {
  private PropertyReset() {}

  static boolean isJavaBean(Class<?> type) {
    return Stream.of(type.getDeclaredConstructors()).anyMatch(made -> made.getParameterCount() == 0)
        && BindConstructorProvider.DEFAULT.getBindConstructor(type, false) == null;
  }

  /** Takes the value from {@code copy}, a newly bound instance of the bean's class. */
  static void reset(Object bean, Object copy, ConfigurationPropertyName path) {
    ReflectionUtils.doWithFields(
        copy.getClass(),
        field -> resetField(bean, copy, field, path),
        field ->
            ConfigurationPropertyName.adapt(field.getName(), '.').equals(path.chop(1))
                && !Modifier.isStatic(field.getModifiers())
                // Nothing is injected into the copy, so it lacks such a field's default.
                && !field.isAnnotationPresent(Value.class)
                && field.trySetAccessible());
  }

  private static void resetField(
      Object bean, Object copy, Field field, ConfigurationPropertyName path)
      throws IllegalAccessException {
    Object current = field.get(bean);
    Object wanted = field.get(copy);
    boolean isFinal = Modifier.isFinal(field.getModifiers());
    if (wanted instanceof Map || wanted instanceof Collection) {
      if (!wanted.equals(current) && !updateInPlace(current, wanted) && !isFinal) {
        set(bean, field, wanted);
      }
    } else if (path.getNumberOfElements() > 1
        && wanted != null
        && wanted.getClass().isInstance(current)
        && (isFinal || isJavaBean(wanted.getClass()))) {
      reset(current, wanted, path.subName(1));
    } else if (!isFinal) {
      set(bean, field, wanted);
    }
  }

  /** Changes a collection as the binder does; returns false if it is absent or unmodifiable. */
  @SuppressWarnings("unchecked") // Both values come from the same field.
  private static boolean updateInPlace(@Nullable Object current, Object wanted) {
    try {
      if (current instanceof Map<?, ?> map && wanted instanceof Map<?, ?> entries) {
        ((Map<Object, Object>) map).putAll(entries);
        map.keySet().retainAll(entries.keySet());
        return true;
      }
      if (current instanceof Collection<?> collection && wanted instanceof Collection<?> items) {
        collection.clear();
        ((Collection<Object>) collection).addAll(items);
        return true;
      }
      return false;
    } catch (UnsupportedOperationException e) {
      return false;
    }
  }

  /** The binder never passes null to a setter, so a setter need not accept it. */
  private static void set(Object bean, Field field, @Nullable Object value)
      throws IllegalAccessException {
    Method setter =
        ReflectionUtils.findMethod(
            bean.getClass(), "set" + StringUtils.capitalize(field.getName()), field.getType());
    if (value != null && setter != null && setter.trySetAccessible()) {
      ReflectionUtils.invokeMethod(setter, bean, value);
    } else {
      field.set(bean, value);
    }
  }
}
