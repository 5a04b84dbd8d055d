package io.quorate.gateway.metrics;

import java.util.Objects;

/** The version that Maven wrote into the gateway's jar. */
public final class GatewayVersion {
  private GatewayVersion() {}

  /** Returns the version, or "unpackaged" when run from classes. */
  public static String current() {
    return Objects.requireNonNullElse(
        GatewayVersion.class.getPackage().getImplementationVersion(), "unpackaged");
  }
}
