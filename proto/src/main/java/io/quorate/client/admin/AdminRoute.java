package io.quorate.client.admin;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The HTTP route of an {@link AdminRequest}; {@link RequiredPermission} declares who may send it.
 * The gateway's route, the Java client's call and the OpenAPI description are derived from it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface AdminRoute {
  /** Method and path, such as {@code POST /admin/v1/groups/{group}/compact}. */
  String value();

  /** What it does, as a short verb phrase. */
  String summary();

  String description() default "";

  /**
   * The action's name in the audit log, such as {@code group.compact}. Empty for reads, and for
   * catalog changes, whose audit lines the catalog writes itself.
   */
  String audit() default "";

  /** The HTTP status of a successful response. */
  int status() default 200;
}
