package io.quorate.junit;

import io.quorate.client.QuorateClient;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Implements {@link QuorateTest}. It closes tenants in callbacks, because the versions of JUnit
 * differ in which stored values they close. All state is in the context of one test or class, whose
 * methods never run concurrently.
 */
final class TenantExtension implements ParameterResolver, AfterEachCallback, AfterAllCallback {
  /**
   * A constructor does not know its test. An annotated parameter is for another extension, such as
   * Spring's or Mockito's.
   */
  @Override
  public boolean supportsParameter(ParameterContext parameterContext, ExtensionContext context) {
    Parameter parameter = parameterContext.getParameter();
    return (parameter.getType() == TestTenant.class || parameter.getType() == QuorateClient.class)
        && parameter.getDeclaringExecutable() instanceof Method
        && parameter.getAnnotations().length == 0;
  }

  @Override
  public Object resolveParameter(ParameterContext parameterContext, ExtensionContext context) {
    TestTenant tenant = store(context).get(TestTenant.class, TestTenant.class);
    if (tenant == null) {
      tenant = QuorateServer.shared().newTenant();
      store(context).put(TestTenant.class, tenant);
    }
    return parameterContext.getParameter().getType() == TestTenant.class ? tenant : tenant.client();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    deleteTenant(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    deleteTenant(context);
  }

  private static void deleteTenant(ExtensionContext context) {
    TestTenant tenant = store(context).remove(TestTenant.class, TestTenant.class);
    if (tenant != null) {
      tenant.close();
    }
  }

  /** The id keeps a test from inheriting its class's tenant. */
  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(
        ExtensionContext.Namespace.create(TenantExtension.class, context.getUniqueId()));
  }
}
