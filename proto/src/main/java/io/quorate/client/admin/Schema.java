package io.quorate.client.admin;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * What a member means and which values it has, in the words of JSON Schema. The gateway rejects
 * requests by it; the OpenAPI description repeats it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Schema {
  /** The format of time spans such as {@code 90s}, {@code 10m} and {@code 365d}. */
  String TIME_SPAN = "time-span";

  /** The description of a query parameter {@code tenant}. */
  String TENANT = "The tenant, for staff; absent: the caller's own";

  /** The description. */
  String value() default "";

  /** Of a string; a request's strings are never empty. */
  int maxLength() default 128;

  /** Of a number, or of a time span in milliseconds. */
  long minimum() default 0;

  /** Of a number. */
  long maximum() default Long.MAX_VALUE;

  /** All strings that it can be; empty: any. */
  String[] values() default {};

  /** Of a string, such as {@code date-time} or {@link #TIME_SPAN}. */
  String format() default "";

  /**
   * Whether null in a request clears a setting, where leaving it out keeps it. It is read as 0, as
   * no text, or as an object whose settings are cleared.
   */
  boolean clearable() default false;

  /** A value with which the request works on a new cluster; needed for all that must be there. */
  String example() default "";
}
