/**
 * Quorate for Spring Boot 3 and 4; docs/using/SPRING.md is the guide.
 *
 * <p>An import reads its folders once, and leaves nothing open. A bean then follows them for as
 * long as the application context runs. So a failed start has nothing to close, and no class needs
 * the bootstrap registry, whose package differs between the versions of Spring Boot.
 */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
