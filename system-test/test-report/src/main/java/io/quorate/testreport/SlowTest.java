package io.quorate.testreport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A class or a method of the second tier, which {@code mvn verify} runs only with {@code -Pfull}.
 * {@code system-test/long --slow} reads this annotation in the sources.
 */
@Tag("slow")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface SlowTest {
  /** About how long it takes on two cores with nothing beside it. */
  int seconds();
}
