package io.quorate.system.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs shell code in the root of the checkout, with a registry of supervised runs of its own. */
record ScriptRuns(Path registry) {
  Command.Ended run(String code) throws IOException, InterruptedException {
    return Command.run(command(code), environment(), Await.PATIENCE);
  }

  /** Starts a script, which takes the place of the shell. */
  Process start(String script) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command("exec " + script)).redirectErrorStream(true);
    builder.environment().putAll(environment());
    return builder.start();
  }

  /** The processes that were started here and still run, including detached ones. */
  List<String> processes() throws IOException, InterruptedException {
    String search = "grep -lszxF \"SYSTEM_TEST_RUNS=$0\" /proc/[0-9]*/environ";
    return Command.run(List.of("sh", "-c", search, registry.toString()), Map.of(), Await.PATIENCE)
        .out()
        .lines()
        .toList();
  }

  /** Kills a supervisor and all its descendants, so that nothing is left that would clean up. */
  static void killTree(Process supervisor) throws InterruptedException {
    // The supervisor would clean up if it saw its command end, and its guard if it saw the
    // supervisor end.
    List<ProcessHandle> descendants = supervisor.descendants().toList();
    supervisor
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains("flock"))
        .forEach(ProcessHandle::destroyForcibly);
    supervisor.destroyForcibly().waitFor();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  void awaitNothingLeft() throws InterruptedException {
    Await.until("all processes end", this::processes, List::isEmpty);
    assertThat(registry).isEmptyDirectory();
  }

  private Map<String, String> environment() {
    return Map.of("SYSTEM_TEST_RUNS", registry.toString());
  }

  private static List<String> command(String code) {
    return List.of(
        "bash", "-c", "cd \"$0\" || exit\n" + code, Distribution.find().root().toString());
  }
}
