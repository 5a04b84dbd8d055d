package io.quorate.spring;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.NestedExceptionUtils;

/** A bean does not accept a change. It has no cause, because Spring's messages quote values. */
final class RejectedChangeException extends RuntimeException {
  RejectedChangeException(String reason) {
    super("the change is not applied: " + reason);
  }

  static String describe(Throwable failure) {
    String subject = "the refresh";
    String property = "";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BeanCreationException creation && creation.getBeanName() != null) {
        subject = "the bean " + creation.getBeanName();
      } else if (cause instanceof BindException binding) {
        property = " at the property " + binding.getName();
      }
    }
    return "%s fails%s with %s"
        .formatted(
            subject,
            property,
            NestedExceptionUtils.getMostSpecificCause(failure).getClass().getSimpleName());
  }
}
