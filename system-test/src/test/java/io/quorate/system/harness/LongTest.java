package io.quorate.system.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A class or a method that costs too much for {@code mvn verify}, which excludes its tag. {@code
 * system-test/long} runs all of them, or a random draw, and reads this annotation in the sources.
 */
@Tag("long")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface LongTest {
  /** About how long it takes on two cores with nothing beside it. */
  int seconds();
}
