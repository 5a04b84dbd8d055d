package io.quorate.client.admin;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The description and constraints of a JSON member, in JSON Schema terms. The gateway validates
 * requests against it, and the OpenAPI description includes it. On another annotation, it applies
 * to the members that have that annotation.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.ANNOTATION_TYPE})
public @interface Schema {
  /** The format of time spans such as {@code 90s}, {@code 10m} and {@code 365d}. */
  String TIME_SPAN = "time-span";

  /** The description of a query parameter {@code tenant}. */
  String TENANT = "The tenant, for operators; absent: the caller's own";

  /** The description of the header {@code If-Match}. */
  String IF_MATCH = "Change it only if it still has this ETag";

  /** The description of the entity tag of a role, a user or a tenant's client CAs. */
  String RIGHTS_TAG = "For `If-Match`; absent until all servers are upgraded";

  /** The description of the header {@code If-None-Match}. */
  String IF_NONE_MATCH = "Only create it";

  /** The description. */
  String value() default "";

  /** The maximum length of a string. Strings in requests are never empty. */
  int maxLength() default 128;

  /** The minimum of a number, or of a time span in milliseconds. */
  long minimum() default 0;

  /** The maximum of a number. */
  long maximum() default Long.MAX_VALUE;

  /** The allowed strings; empty: any. */
  String[] values() default {};

  /** The format of a string, such as {@code date-time} or {@link #TIME_SPAN}. */
  String format() default "";

  /**
   * Whether an explicit null in a request clears the setting, while omitting it keeps the setting.
   * The null is read as 0, as an empty string, or as an object whose settings are cleared.
   */
  boolean clearable() default false;

  /** A value with which the request succeeds on a new cluster. Every required member needs one. */
  String example() default "";
}
