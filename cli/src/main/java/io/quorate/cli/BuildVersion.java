package io.quorate.cli;

import java.util.Objects;

/** The version of this build, from the jar manifest. */
public final class BuildVersion {
  private BuildVersion() {}

  public static String current() {
    return Objects.requireNonNullElse(
        BuildVersion.class.getPackage().getImplementationVersion(), "development");
  }
}
