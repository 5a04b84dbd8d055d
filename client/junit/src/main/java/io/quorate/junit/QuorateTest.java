package io.quorate.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test a new tenant of {@link QuorateServer#shared()}, through parameters of the types
 * {@link io.quorate.client.QuorateClient} and {@link TestTenant}.
 *
 * <p>A test shares its tenant with its {@code @BeforeEach} and {@code @AfterEach} methods. The
 * {@code @BeforeAll} and {@code @AfterAll} methods of a class share another one. Each tenant is
 * deleted after the last of these methods. Tests can run in parallel.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(TenantExtension.class)
public @interface QuorateTest {}
