package io.quorate.runtime.settings;

import java.util.Objects;

/** The version that Maven wrote into the jar. */
public final class SoftwareVersion {
  private SoftwareVersion() {}

  /** Returns the version in the jar's manifest, or "unpackaged" when run from classes. */
  public static String current() {
    return Objects.requireNonNullElse(
        SoftwareVersion.class.getPackage().getImplementationVersion(), "unpackaged");
  }
}
