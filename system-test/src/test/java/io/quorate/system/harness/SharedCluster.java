package io.quorate.system.harness;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The cluster that all tests of one JVM share: started for the first test that needs it, killed
 * when the JVM exits. Test classes use it one after the other, and each leaves it healthy; a test
 * that can't needs a cluster of its own.
 */
public final class SharedCluster implements ParameterResolver {
  /** Direct access for the Java client's tests, no login throttling for those that guess often. */
  private static final DevCluster.Options OPTIONS =
      new DevCluster.Options(
              4,
              Map.of(
                  "QUORATE_GATEWAY_DIRECT_ACCESS", "true",
                  "QUORATE_AUTH_WRONG_PASSWORDS", "1000000"))
          .forBusyMachine();

  /** The cluster, or why it did not start: reported by every test, without another attempt. */
  private record Started(@Nullable DevCluster cluster, @Nullable Throwable failure) {

    static Started start() {
      // The build can run several JVMs at a time, each with a cluster.
      String name = "shared-" + System.getProperty("test.fork", "1");
      try {
        return new Started(
            DevCluster.start(name, OPTIONS, data -> {}, List.of("--etcd", "0")), null);
      } catch (Exception | AssertionError e) {
        return new Started(null, e);
      }
    }
  }

  /** Holds the cluster; loading this class starts it. */
  private static final class Holder {
    private static final Started STARTED = Started.start();
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == DevCluster.class;
  }

  @Override
  public DevCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return get();
  }

  /** For static setup methods. */
  public static DevCluster get() {
    Started started = Holder.STARTED;
    if (started.cluster() == null) {
      throw new IllegalStateException("the shared cluster did not start", started.failure());
    }
    return started.cluster();
  }
}
