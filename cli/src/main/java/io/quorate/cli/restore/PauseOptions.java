package io.quorate.cli.restore;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that change many keys while their tenant is paused. */
public final class PauseOptions {
  @Option(
      names = "--online",
      description =
          "Don't pause the tenant. Its clients then see the keys change one by one, and a failure leaves a part.")
  public @Nullable Boolean online;

  @Option(
      names = "--controllers-stopped",
      description =
          "Confirm that no controller manager of Kubernetes runs, if none holds a leader lease.")
  public @Nullable Boolean controllersStopped;
}
