package io.quorate.system.fault;

import io.quorate.system.fault.inject.FaultKind;
import java.util.Arrays;
import java.util.List;

/**
 * Runs the kinds that are named, each once: for those who look into one of them, and for {@code
 * system-test/upgrade}, whose cluster begins with an older build.
 */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) throws Exception {
    long seed = Long.getLong("fault.seed", System.nanoTime());
    List<String> words = Arrays.asList(arguments);
    boolean isUpgrade = words.get(0).equals("--from");
    List<FaultKind> kinds =
        words.subList(isUpgrade ? 2 : 0, words.size()).stream().map(FaultKind::valueOf).toList();
    FaultRun.Options options = FaultRun.Options.once("named", seed, kinds);
    if (isUpgrade) {
      options = options.withCluster(options.cluster().withOlderBuild(words.get(1)));
    }
    RunResult outcome = FaultRun.run(options);
    System.out.println(outcome);
    System.exit(outcome.passes() ? 0 : 1);
  }
}
